/** After a restore test with an enrolled key, records in the register whether that key version decrypts the backup. */
import type { BackupPlace } from '../../escrow/register/backup-access.ts';
import { findEnrolledVersion } from '../../escrow/register/match-key.ts';
import { readRegister, toEscrowEvent } from '../../escrow/register/register.ts';
import type { Journal } from '../../record/journal/journal.ts';
import type { BackupContext } from '../core/context.ts';
import { tryKeyAt } from './try-key.ts';
import { type NamedBackup, sourcesOf } from '../recognise/recognise-named.ts';

export interface UsedKey {
  /** Name of the key in the context's secrets. */
  secret: string;
  place: BackupPlace;
  /** An older backup may use an older key version, so a failure on it is inconclusive. */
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
  const key = { secret: handle.bytes(), passphrase: secrets.get(`${secret}_passphrase`)?.bytes() };
  // A failure of this lookup must not affect the test result.
  const enrolled = await findEnrolledVersion(readRegister(journal), key, { nodePath, signal }).catch(() => null);
  if (enrolled === null) return;
  const { backups } = await tryKeyAt(place, { positions: ['newest'], secrets: [secret] }, context);
  for (const { pattern, newestAt, copies } of backups) {
    const copy =
      copies.find(({ verdict }) => verdict === 'refused' && isNewest) ??
      copies.find(({ verdict }) => verdict === 'opens');
    if (copy === undefined) continue;
    const about = { backup: pattern.slice(0, 1000), at: newestAt.slice(0, 1000), name: copy.name.slice(0, 300) };
    journal.append(
      toEscrowEvent('escrow.key-used', { ...enrolled, ...copy, ...about, opens: copy.verdict === 'opens' }),
    );
  }
}

export async function recordKeyUseOfCheck(journal: Journal, check: NamedBackup, context: BackupContext): Promise<void> {
  const [source] = sourcesOf(check);
  if (source?.cipher === undefined) return;
  const place = { ...source, at: source.at.includes('://') ? source.at : context.resolve(source.at) };
  await recordKeyUse(journal, { secret: source.cipher.secret, place, isNewest: true }, context);
}
