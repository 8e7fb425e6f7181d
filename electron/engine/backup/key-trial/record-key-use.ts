/** After a proof: if its key is an enrolled one, the register learns whether that version opens the backup. */
import type { BackupPlace } from '../../escrow/register/backup-access.ts';
import { findEnrolledVersion } from '../../escrow/register/match-key.ts';
import { readRegister, toEscrowEvent } from '../../escrow/register/register.ts';
import type { Journal } from '../../record/journal/journal.ts';
import type { BackupContext } from '../core/context.ts';
import { tryKeyAt } from './try-key.ts';
import { type NamedBackup, sourcesOf } from '../recognise/recognise-named.ts';

export interface UsedKey {
  /** Its name among the secrets of the context. */
  secret: string;
  place: BackupPlace;
  /** An older copy may be of an older version, so that a refusal says nothing. */
  isNewest: boolean;
}

/** The key is tried once more, since a proof also passes when the backup is not encrypted at all. */
export async function recordKeyUse(
  journal: Journal,
  { secret, place, isNewest }: UsedKey,
  context: BackupContext,
): Promise<void> {
  const { secrets, nodePath, signal } = context;
  const handle = secrets.get(secret);
  if (handle === null || signal.aborted) return;
  const key = { secret: handle.bytes(), passphrase: secrets.get(`${secret}_passphrase`)?.bytes() };
  // The proof stands, whatever becomes of this comparison.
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
