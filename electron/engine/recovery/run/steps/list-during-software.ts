/** Lists a rebuild's repositories while its software is installed, so that the restore steps can begin at once. */
import { stageRequestOf } from '../../../../contract/step.ts';
import { listAhead } from '../../../backups/restore/for-step/list-ahead.ts';
import type { ResultData } from '../rules/common-events.ts';
import { willRestore } from '../rules/joint-restores.ts';
import type { StepState } from '../state/state.ts';
import { probeContextOf } from './check-step.ts';
import { fillOrder } from './fill-order.ts';
import { jointReadOf } from './joint-reads.ts';
import { withStagingFolder } from './restore-step.ts';
import type { RowRunner } from './row-runner.ts';
import type { RunContext, StepExecution } from './run-context.ts';

/** The listing only reads. It ends with the step, and each restore step reports its own problems with the backup. */
export async function listDuringSoftware(runner: RowRunner, installation: Promise<ResultData>): Promise<ResultData> {
  const { context, print } = runner;
  const { step, signal } = runner.execution;
  if (step.plan.block.at?.verb !== 'load-images') return installation;
  const stop = new AbortController();
  const execution = { step, signal: AbortSignal.any([signal, stop.signal]) };
  const listings = Promise.allSettled(listFirstRestores(context, step).map((one) => list(context, execution, one)));
  let isListing = true;
  void listings.then(() => (isListing = false));
  try {
    const result = await installation;
    if (result.ok && isListing) print('Waiting for the listing of the backup.\n');
    if (result.ok) await listings;
    return result;
  } finally {
    stop.abort();
    await listings;
  }
}

/** Returns a step for each backup, unless one of its steps has begun. */
function listFirstRestores({ runState }: RunContext, { plan }: StepState): StepState[] {
  const restores = runState.order.filter((one) => one.plan.scope === plan.scope && willRestore(runState, one));
  const ofBackups = [...Map.groupBy(restores, (one) => stageRequestOf(one.plan.block)?.name).values()];
  return ofBackups.flatMap((steps) => (steps.every(({ attempts }) => attempts === 0) ? steps.slice(0, 1) : []));
}

async function list(context: RunContext, { step, signal }: StepExecution, restore: StepState): Promise<void> {
  const written = stageRequestOf(restore.plan.block);
  if (written === undefined) return;
  const request = fillOrder(context, restore, { ...written, was_occupied: undefined, new_ids: undefined });
  const isFirstDown = request.needs_alive.some((name) => context.runState.dead.includes(name));
  await withStagingFolder(context, restore, (scratchDir) =>
    listAhead(request, isFirstDown, {
      ...probeContextOf(context, step, step.attempts, signal),
      // Stopping a command of the step kills every process with its marker.
      marker: `${context.id}/_list/${restore.plan.path}`,
      joint: jointReadOf(context, restore, 1),
      scratchDir,
    }),
  );
}
