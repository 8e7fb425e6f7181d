/** Each data folder is restored by itself, so a file with names in several of them comes back as copies. */
import { findLinksAcrossFolders } from '../../../comparison/host/compare-disks.ts';
import { unpackListing } from '../../../comparison/host/disk-listing.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { dataFolders } from '../../../rebuild/host-facts.ts';
import { selectBaseline } from '../../../rebuild/select-baseline.ts';
import type { TaskContext } from '../../../rebuild/task.ts';

/** Returns the names that each such file had in production. The comparison reports a listing that is missing or corrupt. */
export function listHardLinks({ comparing, store, snapshot }: TaskContext): string[][] {
  const selected = comparing?.baseline() ?? selectBaseline(store.dataDir, snapshot(), Number.MAX_SAFE_INTEGER);
  const listing = attempt(() => unpackListing(selected?.baseline.measurement.server?.disk?.entries ?? ''));
  const folders = dataFolders(snapshot()).map(({ name }) => name);
  return findLinksAcrossFolders(listing ?? [], folders);
}
