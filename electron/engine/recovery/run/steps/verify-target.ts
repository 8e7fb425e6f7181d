/** Verifies a live rebuild's premises before each of its steps and swaps. The first step claims the target. */
import { createTurns } from '../../../base/platform/turns.ts';
import { listStoppedServices } from '../../../platforms/running-services.ts';
import { claimTarget, describeTakeover, readOwner } from '../../../platforms/target-mark.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { handsOver } from '../rules/target-premises.ts';
import type { StepState } from '../state/state.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { findNewUse, forgetEmptyTargets, noteEmptyTarget } from '../../../platforms/check-target.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { observeRebuild } from './rebuild-context.ts';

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
  const rebuild = await observeRebuild(context, execution);
  const verifyInTurn = async (): Promise<Breach | null> => {
    // All folder steps ask at once, and one reading serves those that have waited for it.
    if ((ownedAt.get(check) ?? 0) > askedAt) return null;
    const begunAt = performance.now();
    const breach = await verifyMark(context, check, rebuild);
    if (breach === null) ownedAt.set(check, begunAt);
    return breach;
  };
  try {
    const ofMark = await takeTurn(context.id, verifyInTurn, signal);
    return ofMark ?? (handsOver(step) ? await verifyServices(rebuild) : null);
  } catch (thrown) {
    if (signal.aborted) return null;
    throw thrown;
  }
}

async function verifyMark(context: RunContext, check: StepState, rebuild: RebuildContext): Promise<Breach | null> {
  const { scope } = check.plan;
  const record = (mark: string | null): Promise<void> =>
    context.record(() => [{ type: 'target.marked', data: { scope, mark } }]);
  const changed = (cause: string): Breach => {
    forgetEmptyTargets(rebuild);
    return { reason: `${cause} ${REPEAT}`, is_target_changed: true };
  };
  const known = context.runState.targetMarks.get(scope);
  const claim = async (from?: string): Promise<Breach | null> => {
    const owner = rebuild.records && (await claimTarget(rebuild, rebuild.records, from));
    if (owner === null) return null;
    if (owner.run !== context.id) return changed(describeTakeover(owner));
    await record(owner.run);
    return null;
  };
  if (typeof known === 'string') {
    const owner = await readOwner(rebuild);
    if (owner === null) return changed(REPLACED);
    if (owner.run === context.id) return null;
    // A run that continues one from another laptop takes its target too, so that the earlier run stops.
    return owner.run === known ? claim(owner.text) : changed(describeTakeover(owner));
  }
  if (known === undefined) {
    const use = isFresh(context, check) ? null : await findNewUse(rebuild, check.state === 'succeeded');
    if (use !== null) return changed(`The target has changed since it was checked. ${use}`);
    await record(null);
    noteEmptyTarget(rebuild);
  }
  return claim();
}

function isFresh({ runState, clock }: RunContext, { finishedAt }: StepState): boolean {
  const checkedAt = finishedAt?.wall ?? 0;
  return checkedAt > (runState.resumedAt?.wall ?? 0) && clock.now() - checkedAt < FRESH_CHECK_MS;
}

async function verifyServices(rebuild: RebuildContext): Promise<Breach | null> {
  const stopped = await listStoppedServices(rebuild);
  if (stopped.length === 0) return null;
  return { reason: `These services have stopped since the comparison: ${listSome(stopped)}. Start them, then retry.` };
}
