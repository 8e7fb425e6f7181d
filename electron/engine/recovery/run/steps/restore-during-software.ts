/**
 * Lists a rebuild's repositories while its software is installed. The replacement of a whole server also starts to
 * restore the files then. Each restore step reports its own problems with the backup, so a failure here is ignored.
 */
import { stageRequestOf } from '../../../../contract/step.ts';
import { type EarlyTarget, restoreAhead } from '../../../restore/step/restore-ahead.ts';
import { hasTask } from '../../../runbooks/system-file/rebuild/declared-tasks.ts';
import type { ResultData } from '../rules/common-events.ts';
import { willRestore } from '../rules/joint-restores.ts';
import type { StepState } from '../state/state.ts';
import { probeContextOf } from './check-step.ts';
import { createEarlyReceiver, type EarlyRun } from './early-receiver.ts';
import { fillOrder } from './fill-order.ts';
import { jointReadOf } from './joint-reads.ts';
import { withStagingFolder } from './restore-step.ts';
import type { RowRunner } from './row-runner.ts';
import type { RowStep } from './row-steps.ts';
import type { RunContext } from './run-context.ts';
import { listSshFiles, targetPolicyOf } from './target-policy.ts';

interface HeadStart {
  /** Resolves when the target's program runs, or will not. A relay continues beyond the step. */
  started: Promise<unknown>;
  stop(): Promise<void>;
}

export async function restoreDuringSoftware(runner: RowRunner, rows: readonly RowStep[]): Promise<ResultData> {
  const { context, execution, print } = runner;
  if (execution.step.plan.block.at?.verb !== 'load-images') return runner.runAll(rows);
  const mayStart = Promise.withResolvers<boolean>();
  const starts = listFirstRestores(context, execution.step).map((step) => begin(runner, step, mayStart.promise));
  const stop = (): Promise<unknown> => Promise.all(starts.map((one) => one.stop()));
  const started = Promise.all(starts.map((one) => one.started));
  let isStarting = true;
  void started.then(() => (isStarting = false));
  let isKept = false;
  const onAbort = (): void => void stop();
  execution.signal.addEventListener('abort', onAbort);
  try {
    const result = await runner.runAll(rows, (row) => {
      // The accounts are merged by now, which changes owners, and the target has the package of its backup program.
      if (hasTask(row.action, 'server-copy-software')) mayStart.resolve(context.runState.mode === 'live');
      return runner.run(row);
    });
    mayStart.resolve(false);
    if (!result.ok) return result;
    if (isStarting) print('Waiting for the listing of the backup.\n');
    await started;
    isKept = true;
    return result;
  } finally {
    mayStart.resolve(false);
    execution.signal.removeEventListener('abort', onAbort);
    if (!isKept) await stop();
  }
}

/** Returns a step for each backup, unless one of its steps has begun. A folder's step is preferred. */
function listFirstRestores({ runState }: RunContext, { plan }: StepState): StepState[] {
  const restores = runState.order.filter((one) => one.plan.scope === plan.scope && willRestore(runState, one));
  const ofBackups = [...Map.groupBy(restores, (one) => stageRequestOf(one.plan.block)?.name).values()];
  return ofBackups
    .filter((steps) => steps.every(({ attempts }) => attempts === 0))
    .flatMap((steps) => steps.find((one) => stageRequestOf(one.plan.block)?.into === 'folder') ?? steps.slice(0, 1));
}

function begin(runner: RowRunner, restore: StepState, mayStart: Promise<boolean>): HeadStart {
  const stopped = new AbortController();
  const running = Promise.withResolvers<void>();
  const ended = Promise.allSettled([
    read(runner, restore, mayStart, { signal: stopped.signal, onRelaying: running.resolve }),
  ]);
  const stop = async (): Promise<void> => {
    stopped.abort();
    await ended;
  };
  runner.context.registerService(restore.plan.path, { stop, detach: stop });
  return { started: Promise.race([running.promise, ended]), stop };
}

async function read(
  runner: RowRunner,
  restore: StepState,
  mayStart: Promise<boolean>,
  { signal, onRelaying }: EarlyRun,
): Promise<void> {
  const { context, execution } = runner;
  const written = stageRequestOf(restore.plan.block);
  if (written === undefined) return;
  const request = fillOrder(context, restore, { ...written, was_occupied: undefined, new_ids: undefined });
  const isFirstDown = request.needs_alive.some((name) => context.runState.dead.includes(name));
  const policy = written.into === 'folder' ? targetPolicyOf(context, restore, written) : undefined;
  const early: EarlyTarget | null =
    policy === undefined
      ? null
      : {
          policy,
          receiver: createEarlyReceiver(runner, restore, written, { signal, onRelaying }),
          listSshFiles: () => listSshFiles(context, restore),
        };
  const target = mayStart.then((may) => (may ? early : null));
  await withStagingFolder(context, restore, (scratchDir) =>
    restoreAhead(
      { request, isFirstDown, target },
      {
        ...probeContextOf(context, execution.step, execution.step.attempts, signal),
        // Stopping a command of the step kills every process with its marker.
        marker: `${context.id}/_list/${restore.plan.path}`,
        joint: jointReadOf(context, restore, 1),
        scratchDir,
      },
    ),
  );
}
