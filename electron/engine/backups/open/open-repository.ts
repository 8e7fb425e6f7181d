/** Opens a repository nested in a backup, using the outer backup's key. Each backup series in it becomes a part. */
import type { BackupContext } from '../core/context.ts';
import { type FoundRepository, listRepository } from '../restore-points/list-repository.ts';
import { THIS_LAPTOP } from '../restore-points/this-laptop.ts';
import { unknown, type CheckVerdict } from '../core/outcome.ts';
import type { BackupSpec } from '../core/spec.ts';

/** A part may use a different key than the outer backup, so a decryption failure is not reported as corruption. */
export const hasOwnKey = (): CheckVerdict =>
  unknown(
    'secret-missing',
    'This part is encrypted with a separate key. Restore the backup, then test the part with that key.',
  );

/** Returns a spec for the latest backup of each series, or a verdict that explains why there is none. */
export async function specsOfRepository(
  found: FoundRepository,
  context: BackupContext,
  secret: string,
): Promise<BackupSpec[] | CheckVerdict> {
  const listed = await listRepository(found, THIS_LAPTOP, { ...context, tracker: undefined }, secret);
  if (listed.state === 'locked') return hasOwnKey();
  if (listed.state === 'failed') return listed.result;
  const stanzas =
    listed.stanzas.length > 0 ? listed.stanzas : [listed.spec.stanza, ...(listed.known.other_stanzas ?? [])];
  return stanzas.map((stanza) => ({ ...listed.spec, level: 'restored', stanza }));
}
