/** Verifies a live rebuild's premises before each of its steps and swaps. The first step claims the target. */
import { actionsOf, type StepAction } from '../../../../contract/step.ts';
import { createTurns } from '../../../base/platform/turns.ts';
import { findNewUse, forgetEmptyTargets, noteEmptyTarget } from '../../../platforms/check-tasks.ts';
import { listStoppedServices } from '../../../platforms/running-services.ts';
import { claimTarget, describeTakeover, readOwner } from '../../../platforms/target-mark.ts';
import { toCommandResult } from '../../../rebuild/command-result.ts';
import type { ContextOf, RunCommand } from '../../../rebuild/task.ts';
import { hasTask, parseTaskArgs } from '../../../runbooks/system-file/rebuild/declared-tasks.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { handsOver } from '../rules/target-premises.ts';
import type { StepState } from '../state/state.ts';
import { fillArgv } from './programs.ts';
import { createTaskContext } from './rebuild-task.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { discardOutput } from './run-helper.ts';
import { hostWaitOf, throwSshProblem } from './ssh-problems.ts';

type CheckContext = ContextOf<'check-target'>;
interface Breach {
  reason: string;
  is_target_changed?: true;
}

/** The target is inspected again before its first change if its check is older than this. */
const FRESH_CHECK_MS = 60_000;
const REPLACED = 'The target is not the machine that this run has built. It was reinstalled or replaced.';
const REPEAT = 'Retry to repeat the rebuild from its check, or change the target.';

/** Parallel steps must not begin their work while one of them still inspects the target. */
const takeTurn = createTurns();

/** For each check, when the last reading of the mark began that showed this run as the owner. */
const ownedAt = new WeakMap<StepState, number>();

/** @returns False if the step must not begin. */
export async function verifyTarget(context: RunContext, execution: StepExecution, check: StepState): Promise<boolean> {
  const { step, signal } = execution;
  const breach = await findBreach(context, execution, check);
  // The step has not begun, so it starts again when the run continues.
  if (signal.aborted) return false;
  if (breach !== null) await context.record(() => [{ type: 'step.halted', data: { step: step.plan.path, ...breach } }]);
  return breach === null;
}

/** Returns null too if the step is stopped meanwhile. */
export async function findBreach(
  context: RunContext,
  execution: StepExecution,
  check: StepState,
): Promise<Breach | null> {
  const { step, signal } = execution;
  const askedAt = performance.now();
  const action = actionsOf(check.plan.block).find((one) => hasTask(one, 'check-target'));
  if (action?.task === undefined) return null;
  const base = await createTaskContext(context, execution, action.task.args, {
    print: () => {},
    command: (mask) => commandOf(context, execution, action, mask),
  });
  const task = { ...base, args: parseTaskArgs('check-target', base.args) };
  const verifyInTurn = async (): Promise<Breach | null> => {
    // All folder steps ask at once, and one reading serves those that have waited for it.
    if ((ownedAt.get(check) ?? 0) > askedAt) return null;
    const begunAt = performance.now();
    const breach = await verifyMark(context, check, task);
    if (breach === null) ownedAt.set(check, begunAt);
    return breach;
  };
  try {
    const ofMark = await takeTurn(context.id, verifyInTurn, signal);
    return ofMark ?? (handsOver(step) ? await verifyServices(task) : null);
  } catch (thrown) {
    if (signal.aborted) return null;
    throw thrown;
  }
}

async function verifyMark(context: RunContext, check: StepState, task: CheckContext): Promise<Breach | null> {
  const { scope } = check.plan;
  const record = (mark: string | null): Promise<void> =>
    context.record(() => [{ type: 'target.marked', data: { scope, mark } }]);
  const changed = (cause: string): Breach => {
    forgetEmptyTargets(task);
    return { reason: `${cause} ${REPEAT}`, is_target_changed: true };
  };
  const known = context.runState.targetMarks.get(scope);
  const claim = async (from?: string): Promise<Breach | null> => {
    const owner = task.records && (await claimTarget(task, task.records, from));
    if (owner === null) return null;
    if (owner.run !== context.id) return changed(describeTakeover(owner));
    await record(owner.run);
    return null;
  };
  if (typeof known === 'string') {
    const owner = await readOwner(task);
    if (owner === null) return changed(REPLACED);
    if (owner.run === context.id) return null;
    // A run that continues one from another laptop takes its target too, so that the earlier run stops.
    return owner.run === known ? claim(owner.text) : changed(describeTakeover(owner));
  }
  if (known === undefined) {
    const use = isFresh(context, check) ? null : await findNewUse(task, check.state === 'succeeded');
    if (use !== null) return changed(`The target has changed since it was checked. ${use}`);
    await record(null);
    noteEmptyTarget(task);
  }
  return claim();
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
    return toCommandResult(outcome, mask);
  };
}
