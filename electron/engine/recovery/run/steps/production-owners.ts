/** Finds the owners that the files of a restore step's target have in production. */
import type { FileOwners } from '../../../backups/core/restored-files.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { TreeEntry } from '../../../baselines/files/measured.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import { runbookOf } from '../state/plan.ts';
import type { StepState } from '../state/state.ts';
import type { Reference } from './measured-restores.ts';
import type { RunContext } from './run-context.ts';
import { writerOfTarget } from '../../../rebuild/folder-writer.ts';
import {
  accessOfFile,
  hasShiftedIds,
  listingOfTarget,
  type ProductionListing,
} from '../../../rebuild/production-listing.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/task-values.ts';

const IDS_IN_REHEARSAL = 65_536;

/** Returns null if the target is not among the snapshot's data. */
export function findListing(
  context: RunContext,
  { plan }: StepState,
  { deployment, selected }: Reference,
): ProductionListing | null {
  const { system } = runbookOf(context.runState.plan, plan.scope);
  if (system === undefined) return null;
  return listingOfTarget(system.definition, plan.block.at?.name ?? '', deployment, selected.baseline);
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

/** See `accessOfFile`. */
export const findProductionAccess = (context: RunContext, listing: ProductionListing): string =>
  accessOfFile(listing, (entry) => hasUsableIds(context, entry));

/** See `writerOfTarget`. Never throws. */
export function findProductionWriter(context: RunContext, { plan }: StepState): string {
  const system = runbookOf(context.runState.plan, plan.scope).system?.definition;
  if (system === undefined) return '';
  const id = readValue(context.templateVariables(plan.scope).values, 'snapshot_id');
  const snapshot = attempt(() => new SnapshotCatalog(context.dataDir).get(system.system, id));
  return snapshot === null ? '' : writerOfTarget(system, plan.block.at?.name ?? '', snapshot);
}
