/**
 * After a restore test, records in the register whether an enrolled key version decrypts the backup, or that a key
 * outside the register does.
 */
import type { StoredLocation } from '../../keys/register/backup-access.ts';
import { findEnrolledVersion } from '../../keys/register/match-key.ts';
import { type KeyRegisterState, currentVersion } from '../../keys/register/register-state.ts';
import { readRegister, toKeyEvent } from '../../keys/register/register.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { tryKeyAt } from './try-key.ts';
import { type NamedBackup, sourcesOf } from '../../detection/recognise/recognise-named.ts';
import { isRemoteLocation } from '../../../contract/repository-address.ts';
import { passphraseSecretOf } from '../../base/secrets/key-passphrase.ts';

export interface UsedKey {
  /** Name of the key in the context's secrets. */
  secret: string;
  place: StoredLocation;
  /** An older backup may use an older key version, so a failure or another key on it decides nothing. */
  isNewest: boolean;
}

/** The key is tested separately, because a restore test also passes if the backup is not encrypted. */
export async function recordKeyUse(
  journal: Journal,
  { secret, place, isNewest }: UsedKey,
  context: BackupContext,
): Promise<void> {
  const { secrets, nodePath, signal } = context;
  const handle = secrets.get(secret);
  if (handle === null || signal.aborted) return;
  const key = { secret: handle.bytes(), passphrase: secrets.get(passphraseSecretOf(secret))?.bytes() };
  const register = readRegister(journal);
  // A failure of this lookup must not affect the test result.
  const enrolled = await findEnrolledVersion(register.keys.values(), key, { nodePath, signal }).catch(() => undefined);
  if (enrolled === undefined || (enrolled === null && (!isNewest || register.keys.size === 0))) return;
  const { backups } = await tryKeyAt(place, { positions: ['newest'], secrets: [secret] }, context);
  for (const { pattern, newestAt, copies } of backups) {
    const copy =
      copies.find(({ verdict }) => verdict === 'refused' && isNewest) ??
      copies.find(({ verdict }) => verdict === 'opens');
    if (copy === undefined) continue;
    const about = { backup: pattern.slice(0, 1000), at: newestAt.slice(0, 1000), name: copy.name.slice(0, 300) };
    const opens = copy.verdict === 'opens';
    if (enrolled !== null) journal.append(toKeyEvent('escrow.key-used', { ...enrolled, ...copy, ...about, opens }));
    else if (opens && !isOtherKeyKnown(register, about.backup))
      journal.append(toKeyEvent('escrow.other-key-used', about));
  }
}

/** Only the first use is recorded, so a second password of a repository does not raise an alarm every night. */
function isOtherKeyKnown({ keys }: KeyRegisterState, backup: string): boolean {
  return [...keys.values()].every((key) => currentVersion(key).otherKeyUses.has(backup));
}

export async function recordKeyUseOfCheck(journal: Journal, check: NamedBackup, context: BackupContext): Promise<void> {
  const [source] = sourcesOf(check);
  if (source?.cipher === undefined) return;
  const place = { ...source, at: isRemoteLocation(source.at) ? source.at : context.resolve(source.at) };
  await recordKeyUse(journal, { secret: source.cipher.secret, place, isNewest: true }, context);
}
