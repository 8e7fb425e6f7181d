/**
 * Lists a rebuild's repositories while its software is installed. The replacement of a whole server also starts to
 * restore the files then. Each restore step reports its own problems with the backup, so a failure here is ignored.
 */
import { stageRequestOf } from '../../../../contract/step.ts';
import { type EarlyTarget, restoreAhead } from '../../../restore/step/restore-ahead.ts';
import type { ResultData } from '../rules/common-events.ts';
import { willRestore } from '../rules/joint-restores.ts';
import type { StepState } from '../state/state.ts';
import { probeContextOf } from './check-step.ts';
import { fillOrder } from './fill-order.ts';
import { jointReadOf } from './joint-reads.ts';
import { withStagingFolder } from './open-step-backup.ts';
import type { RowRunner } from './row-runner.ts';
import type { RowStep } from './row-steps.ts';
import type { RunContext } from './run-context.ts';
import { listSshFiles, targetPolicyOf } from './target-policy.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { type DataReceiver, type ReceiverCommand, ReceiverFailed } from '../../../backups/core/data-receiver.ts';
import { NO_TARGET } from '../../../restore/step/discarding-target.ts';
import { SentStream } from '../../../base/tool/sent-stream.ts';
import type { ToolOutcome, ToolRequest } from '../../../base/tool/tool.ts';
import { WORK_FOLDER } from '../rules/unused-work.ts';
import { fillArgv, showStages } from './programs.ts';
import { discardOutput } from './run-helper.ts';
import { exclusiveName, hostWaitOf, patienceOf } from './ssh-problems.ts';
import { withScript } from './step-receiver.ts';
import { standbyOfRun } from './standby/standby-of-run.ts';

interface HeadStart {
  /** Resolves when the target's program runs, or will not. A relay continues beyond the step. */
  started: Promise<unknown>;
  stop(): Promise<void>;
}

export async function restoreDuringSoftware(runner: RowRunner, rows: readonly RowStep[]): Promise<ResultData> {
  const { context, execution, print } = runner;
  if (execution.step.plan.block.at?.verb !== 'load-images') return runner.runAll(rows);
  // A failover may need no store, and otherwise only fetches the changes.
  if (standbyOfRun(context, execution.step)?.isRefresh === false) return runner.runAll(rows);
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
    runner.onRestoresAllowed = () => mayStart.resolve(context.runState.mode === 'live');
    const result = await runner.runAll(rows);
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

interface EarlyRun {
  signal: AbortSignal;
  /** Called when the target's program uses the relay. It then holds the lock of the work folder. */
  onRelaying: () => void;
}

/** Runs the commands that start a restore beside the software's step. They are journaled as actions of that step. */
function createEarlyReceiver(
  runner: RowRunner,
  restore: StepState,
  { shell = [], prefix }: StageRequest,
  { signal, onRelaying }: EarlyRun,
): DataReceiver {
  const { context } = runner;
  const { path, scope } = restore.plan;
  const software = runner.execution.step.plan.path;
  const execute = (argv: readonly string[], streams: Pick<ToolRequest, 'stdin' | 'takeStdout'>): Promise<ToolOutcome> =>
    context.runTool({
      ...streams,
      ...patienceOf(context, software, true),
      stages: [fillArgv(argv, context.templateVariables(scope), {})],
      cwd: context.runDir,
      env: context.toolEnvironment(scope),
      marker: `${context.id}/_ahead/${path}`,
      exclusive: `${exclusiveName(context, restore)}/ahead`,
      hostWait: hostWaitOf(context, software, () => {}),
      okExitCodes: [0],
      redactor: context.redactor(),
      output: discardOutput(),
      signal,
    });

  async function run(command: ReceiverCommand): Promise<void> {
    const { title, input, onOutput } = command;
    const isRelay = input?.isDialogue === true;
    const argv = withScript(shell, command);
    await runner.recordIntent(title, showStages(context, restore, [argv]), signal);
    runner.print(`Beside the software: ${title}.\n`);
    const stdin = input && { ...input, stream: new SentStream(input.stream) };
    const takeStdout = (bytes: Uint8Array): void => {
      if (isRelay) onRelaying();
      onOutput?.(bytes);
    };
    const outcome = await execute(argv, { takeStdout, ...(stdin && { stdin }) }).finally(() => stdin?.stream.close());
    // The target may not notice a cut, and its program would keep the lock. The next command of this name stops it.
    if (isRelay && outcome.ssh?.kind === 'lost') await execute(withScript(shell, { script: ':', args: [] }), {});
    if (!outcome.ok) throw new ReceiverFailed(outcome.reason ?? '');
    await runner.recordCaptures(title, {});
    if (!isRelay || stdin === undefined) return;
    // The relay has shared the line, which would otherwise seem slower than it is.
    const data = { bytes: stdin.stream.bytes, ms: outcome.durationMs, until: Math.round(context.clock.now()) };
    await context.record(() => [{ type: 'run.sent', data }]);
  }

  const noteWorkFolder = (folder: string): Promise<void> =>
    runner.recordCaptures('Create the work folder', { [`${prefix}_${WORK_FOLDER}`]: folder });
  return { ...NO_TARGET, run, noteWorkFolder };
}
