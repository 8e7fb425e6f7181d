/** Finds out whether `restic repair snapshots` has removed data from a snapshot. No side effects. */
import { formatBytes } from '../../../../contract/wording.ts';
import type { ListedEntry } from '../plan-extraction.ts';
import { isTaggedAsRepaired, type Snapshot } from './snapshots.ts';
import type { ReadonlyList } from '../../core/packed-list.ts';

/**
 * `copy`, `tag` and `rewrite` also record an original, but only a repair leaves the size of the backup standing while
 * the files shrink. Versions before 0.17 neither record that size nor print it.
 */
export async function findRepairLoss(
  snapshot: Snapshot,
  listEntries: () => Promise<ReadonlyList<ListedEntry>>,
): Promise<string | undefined> {
  if (snapshot.original == null) return undefined;
  const backedUp = snapshot.summary?.total_bytes_processed;
  if (backedUp === undefined)
    return isTaggedAsRepaired(snapshot) ? 'a repair removed lost data from its files' : undefined;
  const left = (await listEntries()).reduce((sum, { size }) => sum + size, 0);
  return left < backedUp ? `a repair removed ${formatBytes(backedUp - left)} of lost data from its files` : undefined;
}
