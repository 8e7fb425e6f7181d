/** Gives a restore step what is known about its target in production. */
import type { StageRequest } from '../../../../contract/stage-request.ts';
import type { FileOwners } from '../../../backups/core/restored-files.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import type { StepState } from '../state/state.ts';
import { listTargets, observeRestore, type Reference, type RestoreObserver } from './measured-restores.ts';
import { findListing, findProductionAccess, findProductionOwners, findProductionWriter } from './production-owners.ts';
import { comparisonOfRun } from './run-comparison.ts';
import type { RunContext } from './run-context.ts';
import type { RootGuard } from '../../../backups/core/context.ts';
import { guardRoot } from '../../../snapshots/checks/comparison/guard-root.ts';
import { runbookOf } from '../state/plan.ts';

interface RestoreReference {
  /** Null if the restored data will not be compared. */
  observer: RestoreObserver | null;
  owners(): FileOwners | null;
  writer: string;
  fileAccess: string;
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

function loadBaseline(context: RunContext, step: StepState): Reference | null {
  const selected = comparisonOfRun(context, step)?.baseline() ?? null;
  if (selected === null) return null;
  const { system, snapshot } = selected.baseline;
  return { selected, deployment: new SnapshotCatalog(context.dataDir).get(system, snapshot) };
}
