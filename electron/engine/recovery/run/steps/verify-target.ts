/** Verifies a live rebuild's premises before each of its steps. The first one marks the target. */
import { actionsOf, type StepAction } from '../../../../contract/step.ts';
import { hasSshTarget } from '../../../base/tool/ssh/ssh-stage.ts';
import { createTurns } from '../../../base/platform/turns.ts';
import { findNewUse, forgetEmptyTargets, noteEmptyTarget } from '../../../platforms/check-tasks.ts';
import { listStoppedServices } from '../../../platforms/running-services.ts';
import { markTarget, readTargetMark } from '../../../platforms/target-mark.ts';
import { toCommandResult } from '../../../rebuild/command-result.ts';
import type { ContextOf, RunCommand } from '../../../rebuild/task.ts';
import { hasTask, parseTaskArgs } from '../../../runbooks/system-file/rebuild/declared-tasks.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { handsOver } from '../rules/target-premises.ts';
import type { StepState } from '../state/state.ts';
import { fillArgv } from './programs.ts';
import { createTaskContext } from './rebuild-task.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { discardOutput, runHelper } from './run-helper.ts';
import { hostWaitOf, throwSshProblem } from './ssh-problems.ts';

type CheckContext = ContextOf<'check-target'>;
interface Breach {
  reason: string;
  is_target_changed?: true;
}

/** The target is inspected again before its first change if its check is older than this. */
const FRESH_CHECK_MS = 60_000;
const REPEAT = 'Retry to repeat the rebuild from its check, or change the target.';

/** Parallel steps must not begin their work while one of them still inspects the target. */
const takeTurn = createTurns();

/** For each check, the SSH connection over which its target has shown the mark. */
const markedConnections = new WeakMap<StepState, string>();

/** @returns False if the step must not begin. */
export async function verifyTarget(context: RunContext, execution: StepExecution, check: StepState): Promise<boolean> {
  const { step, signal } = execution;
  const action = actionsOf(check.plan.block).find((one) => hasTask(one, 'check-target'));
  if (action?.task === undefined) return true;
  let connection: string | undefined;
  const base = await createTaskContext(context, execution, action.task.args, {
    print: () => {},
    command: (mask) => commandOf(context, execution, action, mask, (socket) => (connection = socket)),
  });
  const task = { ...base, args: parseTaskArgs('check-target', base.args) };
  const findBreach = async (): Promise<Breach | null> => {
    const before = markedConnections.get(check);
    if (!handsOver(step) && (await isStillConnected(context, execution, check, action))) return null;
    const verifyInTurn = async (): Promise<Breach | null> => {
      // After a resume, all folder steps start at once, and the first reads the mark for the others.
      const isMarkedMeanwhile = ![before, undefined].includes(markedConnections.get(check));
      if (isMarkedMeanwhile && !handsOver(step)) return null;
      const breach = await verifyMark(context, check, task);
      if (breach === null && connection !== undefined) markedConnections.set(check, connection);
      else markedConnections.delete(check);
      return breach;
    };
    const ofMark = await takeTurn(context.id, verifyInTurn, signal);
    return ofMark ?? (handsOver(step) ? verifyServices(task) : null);
  };
  const breach = await findBreach().catch((thrown: unknown) => {
    if (signal.aborted) return null;
    throw thrown;
  });
  // The step has not begun, so it starts again when the run continues.
  if (signal.aborted) return false;
  if (breach !== null) await context.record(() => [{ type: 'step.halted', data: { step: step.plan.path, ...breach } }]);
  return breach === null;
}

/** No connection outlasts its machine, and testing one takes a third of the round trips that reading the mark does. */
async function isStillConnected(
  context: RunContext,
  { step: { plan }, signal }: StepExecution,
  check: StepState,
  { run = [] }: StepAction,
): Promise<boolean> {
  const marked = markedConnections.get(check);
  if (marked === undefined || typeof context.runState.targetMarks.get(plan.scope) !== 'string') return false;
  const argv = fillArgv(run, context.templateVariables(plan.scope), {});
  if (!hasSshTarget(argv)) return false;
  const env = context.toolEnvironment(plan.scope);
  const marker = `${context.id}/${plan.path}`;
  const { sshSocket } = await runHelper(context, { argv: argv.with(-1, ''), cwd: context.runDir, env, marker, signal });
  return sshSocket === marked;
}

async function verifyMark(context: RunContext, check: StepState, task: CheckContext): Promise<Breach | null> {
  const { scope } = check.plan;
  const record = (mark: string | null): Promise<void> =>
    context.record(() => [{ type: 'target.marked', data: { scope, mark } }]);
  const known = context.runState.targetMarks.get(scope);
  if (typeof known === 'string') {
    if ((await readTargetMark(task, known)) === known) return null;
    forgetEmptyTargets(task);
    const reason = `The target is not the machine that this run has built. It was reinstalled or replaced. ${REPEAT}`;
    return { reason, is_target_changed: true };
  }
  if (known === undefined) {
    const use = isFresh(context, check) ? null : await findNewUse(task, check.state === 'succeeded');
    if (use !== null)
      return { reason: `The target has changed since it was checked. ${use} ${REPEAT}`, is_target_changed: true };
    await record(null);
    noteEmptyTarget(task);
  }
  const mark = await markTarget(task, context.id);
  if (mark !== null) await record(mark);
  return null;
}

function isFresh({ runState, clock }: RunContext, { finishedAt }: StepState): boolean {
  const checkedAt = finishedAt?.wall ?? 0;
  return checkedAt > (runState.resumedAt?.wall ?? 0) && clock.now() - checkedAt < FRESH_CHECK_MS;
}

async function verifyServices(task: CheckContext): Promise<Breach | null> {
  const stopped = await listStoppedServices(task);
  if (stopped.length === 0) return null;
  return { reason: `These services have stopped since the comparison: ${listSome(stopped)}. Start them, then retry.` };
}

/** Runs the shell of the check's action. A cluster has none, and its tasks do not call this. */
function commandOf(
  context: RunContext,
  { step: { plan }, signal }: StepExecution,
  { run = [] }: StepAction,
  mask: (text: string) => string,
  onConnection: (socket: string | undefined) => void,
): RunCommand {
  return async (stdin) => {
    const outcome = await context.runTool({
      stages: [fillArgv(run, context.templateVariables(plan.scope), {})],
      ...(stdin !== undefined && { stdin }),
      cwd: context.runDir,
      env: context.toolEnvironment(plan.scope),
      marker: `${context.id}/${plan.path}`,
      hostWait: hostWaitOf(context, plan.path),
      okExitCodes: [0],
      redactor: context.redactor(),
      output: discardOutput(),
      signal,
    });
    throwSshProblem(outcome);
    onConnection(outcome.sshSocket);
    return toCommandResult(outcome, mask);
  };
}
