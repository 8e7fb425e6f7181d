/** Finds what a baseline knows about the files of a restore's target. */
import type { DataItem, Deployment } from '../../contract/snapshot.ts';
import type { SystemFile } from '../../contract/system.ts';
import type { Baseline } from '../comparison/baseline.ts';
import { type TreeEntry, treesOf } from '../comparison/files/measured.ts';
import { modelOf, runtimeFacts } from '../runbooks/system-file/platforms/models.ts';
import { dataItemOfTarget } from '../runbooks/system-file/rebuild/data-of-target.ts';

export interface ProductionListing {
  deployment: Deployment;
  item: DataItem;
  /** The volume or folder that was listed. For a database file, it is the one that holds the file. */
  holder: DataItem;
  entries: TreeEntry[];
}

/** Returns null if the target is not among the snapshot's data. */
export function listingOfTarget(
  system: SystemFile,
  target: string,
  deployment: Deployment,
  baseline: Baseline,
): ProductionListing | null {
  const item = dataItemOfTarget(system, target, deployment);
  if (item === null) return null;
  const holder = deployment.data.find(({ id }) => id === item.file?.holder) ?? item;
  const [tree] = treesOf([baseline.measurement.files], holder.id);
  return { deployment, item, holder, entries: tree?.named ?? [] };
}

export const hasShiftedIds = ({ deployment, holder }: ProductionListing): boolean =>
  runtimeFacts(deployment).hasShiftedIds?.(holder) === true;

/** Returns MODE/UID:GID or MODE for a database file, or an empty string. Outside containers, accounts may get new ids. */
export function accessOfFile(
  listing: ProductionListing,
  hasUsableIds: (entry: TreeEntry) => boolean = () => true,
): string {
  const entry = listing.entries.find(({ path, type }) => type === 'file' && path === listing.item.file?.path);
  if (entry === undefined) return '';
  const mode = (entry.mode & 0o777).toString(8);
  const keepsIds = modelOf(listing.deployment).keepsOwners && !hasShiftedIds(listing);
  return keepsIds && hasUsableIds(entry) ? `${mode}/${entry.uid}:${entry.gid}` : mode;
}
