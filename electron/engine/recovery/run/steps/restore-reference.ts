/** Gives a restore step of a rebuild what is known about its target in production. */
import type { StageRequest } from '../../../../contract/stage-request.ts';
import type { FileOwners } from '../../../backups/core/restored-files.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import type { StepState } from '../state/state.ts';
import { observeRestore, type Reference, type RestoreObserver } from './measured-restores.ts';
import { findListing, findProductionAccess, findProductionOwners, findProductionWriter } from './production-owners.ts';
import { comparisonOfRun } from './run-comparison.ts';
import type { RunContext } from './run-context.ts';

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

function loadBaseline(context: RunContext, step: StepState): Reference | null {
  const selected = comparisonOfRun(context, step)?.baseline() ?? null;
  if (selected === null) return null;
  const { system, snapshot } = selected.baseline;
  return { selected, deployment: new SnapshotCatalog(context.dataDir).get(system, snapshot) };
}
