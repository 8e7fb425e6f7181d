/** A repository inside a backup. The key of the backup is tried on it, and each backup that it holds is a part. */
import type { BackupContext } from '../core/context.ts';
import { type FoundRepository, listRepository } from '../copies/list-repository.ts';
import { THIS_LAPTOP } from '../copies/this-laptop.ts';
import { unknown, type Verdict } from '../core/outcome.ts';
import type { BackupSpec } from '../core/spec.ts';

/** The key of the backup need not be the key of a part, so a part that it does not open is not called damaged. */
export const hasOwnKey = (): Verdict =>
  unknown('secret-missing', 'It has a key of its own. Restore the backup, and prove this part with its key.');

/** @returns the check that proves the newest copy of each backup in it, or why there is none */
export async function specsOfRepository(
  found: FoundRepository,
  context: BackupContext,
  secret: string,
): Promise<BackupSpec[] | Verdict> {
  const listed = await listRepository(found, THIS_LAPTOP, { ...context, tracker: undefined }, secret);
  if (listed.state === 'locked') return hasOwnKey();
  if (listed.state === 'failed') return listed.result;
  const stanzas =
    listed.stanzas.length > 0 ? listed.stanzas : [listed.spec.stanza, ...(listed.known.other_stanzas ?? [])];
  return stanzas.map((stanza) => ({ ...listed.spec, level: 'restored', stanza }));
}
