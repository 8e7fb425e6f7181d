/** Finds the owners that the files of a restore step's target have in production. */
import type { DataItem, Deployment } from '../../../../contract/snapshot.ts';
import type { FileOwners } from '../../../backups/core/restored-files.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { type TreeEntry, treesOf } from '../../../baselines/files/measured.ts';
import { dataItemOfTarget } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import { runbookOf } from '../state/plan.ts';
import type { StepState } from '../state/state.ts';
import type { Reference } from './measured-restores.ts';
import { modelOf, runtimeFacts } from '../../../runbooks/system-file/platforms/models.ts';
import type { RunContext } from './run-context.ts';
import { writerOfTarget } from '../../../rebuild/folder-writer.ts';

const IDS_IN_REHEARSAL = 65_536;

interface ProductionListing {
  deployment: Deployment;
  item: DataItem;
  /** The volume or folder that was listed. For a database file, it is the one that holds the file. */
  holder: DataItem;
  entries: TreeEntry[];
}

/** Returns null if the target is not among the snapshot's data. */
export function findListing(
  context: RunContext,
  { plan }: StepState,
  { deployment, selected }: Reference,
): ProductionListing | null {
  const { system } = runbookOf(context.runState.plan, plan.scope);
  if (system === undefined) return null;
  const item = dataItemOfTarget(system.definition, plan.block.at?.name ?? '', deployment);
  if (item === null) return null;
  const holder = deployment.data.find(({ id }) => id === item.file?.holder) ?? item;
  const [tree] = treesOf([selected.baseline.measurement.files], holder.id);
  return { deployment, item, holder, entries: tree?.named ?? [] };
}

const hasUsableIds = ({ runState }: RunContext, { uid, gid }: TreeEntry): boolean =>
  runState.mode === 'live' || Math.max(uid, gid) < IDS_IN_REHEARSAL;

/** Returns null if the rebuild cannot use the ids of the baseline. */
export function findProductionOwners(context: RunContext, listing: ProductionListing): FileOwners | null {
  if (hasShiftedIds(listing)) return null;
  const entries = listing.entries.filter((entry) => hasUsableIds(context, entry));
  // The mode of a link must not reach a file that the backup has in its place.
  return new Map(
    entries.map(({ path, type, uid, gid, mode }) => [path, { uid, gid, mode: type === 'link' ? 0o755 : mode }]),
  );
}

/** Returns MODE/UID:GID or MODE for a database file, or an empty string. Outside containers, accounts may get new ids. */
export function findProductionAccess(context: RunContext, listing: ProductionListing): string {
  const entry = listing.entries.find(({ path, type }) => type === 'file' && path === listing.item.file?.path);
  if (entry === undefined) return '';
  const mode = (entry.mode & 0o777).toString(8);
  const keepsIds = modelOf(listing.deployment).keepsOwners && !hasShiftedIds(listing);
  return keepsIds && hasUsableIds(context, entry) ? `${mode}/${entry.uid}:${entry.gid}` : mode;
}

/** See `writerOfTarget`. Never throws. */
export function findProductionWriter(context: RunContext, { plan }: StepState): string {
  const system = runbookOf(context.runState.plan, plan.scope).system?.definition;
  if (system === undefined) return '';
  const id = context.templateVariables(plan.scope).values['snapshot_id'] ?? '';
  const snapshot = attempt(() => new SnapshotCatalog(context.dataDir).get(system.system, id));
  return snapshot === null ? '' : writerOfTarget(system, plan.block.at?.name ?? '', snapshot);
}

const hasShiftedIds = ({ deployment, holder }: ProductionListing): boolean =>
  runtimeFacts(deployment).hasShiftedIds?.(holder) === true;
