/** Gives a restore step what is known about its target in production. */
import type { StageRequest } from '../../../../contract/stage-request.ts';
import type { FileOwners } from '../../../backups/core/restored-files.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import type { StepState } from '../state/state.ts';
import type { RootGuard } from '../../../comparison/files/shared-root.ts';
import { guardRoot } from '../../../snapshots/checks/guard-root.ts';
import { runbookOf } from '../state/plan.ts';
import type { TreeEntry } from '../../../comparison/files/measured.ts';
import { writerOfTarget } from '../../../rebuild/folder-writer.ts';
import {
  accessOfFile,
  hasShiftedIds,
  listingOfTarget,
  type ProductionListing,
} from '../../../rebuild/production-listing.ts';
import { listTargets, observeRestore, type Reference, type RestoreObserver } from './measured-restores.ts';
import { comparisonOfRun } from './run-comparison.ts';
import type { RunContext } from './run-context.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

interface RestoreReference {
  /** Null if the restored data will not be compared. */
  observer: RestoreObserver | null;
  owners(): FileOwners | null;
  writer: string;
  fileAccess: string;
}

// Finds the owners that the files of a restore step's target have in production.

const IDS_IN_REHEARSAL = 65_536;

/** Returns null if the target is not among the snapshot's data. */
function findListing(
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
function findProductionOwners(context: RunContext, listing: ProductionListing): FileOwners | null {
  if (hasShiftedIds(listing)) return null;
  const entries = listing.entries.filter((entry) => hasUsableIds(context, entry));
  // The mode of a link must not reach a file that the backup has in its place.
  return new Map(
    entries.map(({ path, type, uid, gid, mode }) => [path, { uid, gid, mode: type === 'link' ? 0o755 : mode }]),
  );
}

/** See `accessOfFile`. */
const findProductionAccess = (context: RunContext, listing: ProductionListing): string =>
  accessOfFile(listing, (entry) => hasUsableIds(context, entry));

/** See `writerOfTarget`. Never throws. */
function findProductionWriter(context: RunContext, { plan }: StepState): string {
  const system = runbookOf(context.runState.plan, plan.scope).system?.definition;
  if (system === undefined) return '';
  const id = readValue(context.templateVariables(plan.scope).values, 'snapshot_id');
  const snapshot = attempt(() => new SnapshotCatalog(context.dataDir).get(system.system, id));
  return snapshot === null ? '' : writerOfTarget(system, plan.block.at?.name ?? '', snapshot);
}

/** Never throws, because a restore must not fail for the sake of the comparison. */
export function loadRestoreReference(context: RunContext, step: StepState, { backup }: StageRequest): RestoreReference {
  const reference = attempt(() => loadBaseline(context, step));
  const listing = reference && attempt(() => findListing(context, step, reference));
  return {
    observer: reference && attempt(() => observeRestore(context, step, backup, reference)),
    owners: () => listing && findProductionOwners(context, listing),
    writer: findProductionWriter(context, step),
    fileAccess: listing === null ? '' : findProductionAccess(context, listing),
  };
}

export function guardOfStep(context: RunContext, { plan }: StepState, { backup }: StageRequest): RootGuard | null {
  const system = runbookOf(context.runState.plan, plan.scope).system?.definition;
  if (system?.snapshot === undefined) return null;
  return guardRoot(context.dataDir, system.system, listTargets(context, plan.scope).get(plan.path) ?? null, backup);
}

/** A baseline can have megabytes, and a server a hundred restore steps. */
const references = new WeakMap<RunContext, { key: string; reference: Reference }>();

function loadBaseline(context: RunContext, step: StepState): Reference | null {
  const { scope } = step.plan;
  const { values } = context.templateVariables(scope);
  const key = JSON.stringify([scope, readValue(values, 'snapshot_id'), readValue(values, 'restore_point_at')]);
  const known = references.get(context);
  if (known?.key === key) return known.reference;
  const selected = comparisonOfRun(context, step, values)?.baseline() ?? null;
  if (selected === null) return null;
  const { system, snapshot } = selected.baseline;
  const reference = { selected, deployment: new SnapshotCatalog(context.dataDir).get(system, snapshot) };
  references.set(context, { key, reference });
  return reference;
}
