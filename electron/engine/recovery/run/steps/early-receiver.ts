/** Runs the commands that start a restore beside the software's step. They are journaled as actions of that step. */
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { type DataReceiver, type ReceiverCommand, ReceiverFailed } from '../../../backups/core/data-receiver.ts';
import { NO_TARGET } from '../../../restore/step/discarding-target.ts';
import { SentStream } from '../../../base/tool/sent-stream.ts';
import type { ToolOutcome, ToolRequest } from '../../../base/tool/tool.ts';
import { WORK_FOLDER } from '../rules/unused-work.ts';
import type { StepState } from '../state/state.ts';
import { fillArgv, showStages } from './programs.ts';
import type { RowRunner } from './row-runner.ts';
import { discardOutput } from './run-helper.ts';
import { exclusiveName, hostWaitOf, patienceOf } from './ssh-problems.ts';
import { withScript } from './step-receiver.ts';

export interface EarlyRun {
  signal: AbortSignal;
  /** Called when the target's program uses the relay. It then holds the lock of the work folder. */
  onRelaying: () => void;
}

export function createEarlyReceiver(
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
