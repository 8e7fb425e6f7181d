/**
 * Builds the state of a run that was taken over from another laptop. The original run's events are replayed first.
 * Anything that only that laptop could resolve, such as running commands and pending actions, then becomes a prompt for
 * the operator.
 */
import type { BlobReference, RunEvent, RunEventBody } from '../../../../contract/run/events.ts';
import { applyEvent, prepareToContinue, createRunState } from './reduce-run.ts';
import type { RunPlan } from './plan.ts';
import { type RunState, type StepState, toClockReading, addPresentPerson } from './state.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';

/** Separator between a person's role and the laptop on which they held it. */
export const ON_OTHER_LAPTOP = ', on ';

type Created = RunEvent & { type: 'run.created' };

/**
 * @param event this run's `run.created` event
 * @param entries the events of the original run, starting with its `run.created`
 * @param readPlan see `createRunState`; `plan` already includes edits made on the other laptop
 */
export function createRunStateWithTakeover(
  id: string,
  plan: RunPlan,
  event: Created,
  entries: (events: BlobReference) => readonly RunEvent[],
  readPlan: RunState['readPlan'] = null,
): RunState {
  const taken = event.data.taken_over;
  if (taken === undefined) return createRunState(id, plan, event, readPlan);
  const [first, ...rest] = entries(taken.events);
  if (first?.type !== 'run.created')
    throw new Error(`the events taken over by run ${id} do not start with run.created`);
  const runState = createRunStateWithTakeover(id, plan, first, entries); // the original may itself be a takeover
  for (const there of rest) applyEvent(runState, there);
  return Object.assign(applyTakeover(runState, event, taken.device), { readPlan });
}

function applyTakeover(runState: RunState, event: Created, device: string): RunState {
  const at = toClockReading(event);
  const { data } = event;
  for (const stretch of runState.stretches) stretch.to ??= runState.last;
  for (const step of runState.order) ask(runState, step, at);
  for (const [name, resource] of runState.scratch)
    if (!resource.gone) runState.scratch.set(name, { ...resource, gone: true, checked: false });
  Object.assign(runState, {
    created: data,
    first: event.seq,
    seq: event.seq,
    last: at,
    before: at,
    pace: data.pace,
    engine: data.engine,
    operator: data.operator,
    operators: [...runState.operators, ...(data.operator === null ? [] : [data.operator])],
    parked: null,
  });
  // Root parameters were frozen at the takeover with their latest or re-entered values.
  for (const path of runState.ownValues.keys()) if (!path.includes('/')) runState.ownValues.delete(path);
  prepareToContinue(runState, (step) => usedSandbox(runState, step));
  // People at the other laptop do not count as present, except for the new operator.
  runState.present = runState.present
    .filter(({ id }) => id !== data.operator?.id)
    .map((person) => ({
      ...person,
      role: person.role.includes(ON_OTHER_LAPTOP) ? person.role : `${person.role}${ON_OTHER_LAPTOP}${device}`,
    }));
  if (data.operator !== null) addPresentPerson(runState, data.operator);
  const left = runState.order
    .filter((step) => step.state === 'succeeded' && names(step, 'run_dir'))
    .map(({ plan: { path } }) => path);
  runState.lookout.push(`Taken over from ${device}: steps completed there count as done`);
  if (left.length > 0)
    runState.lookout.push(`Files from these steps are still in the run folder on ${device}: ${left.join(', ')}`);
  if ([...runState.scratch.values()].some(({ checked }) => !checked))
    runState.lookout.push(`Temporary resources on ${device} may still exist`);
  return runState;
}

/** A running step keeps its `effect`, so that `unresolvedOutcomeEvents` can record its outcome as unknown. */
function ask(run: RunState, step: StepState, at: ClockReading): void {
  const { state } = step;
  if (step.effect !== null) return;
  const nothingAsked = {
    waitingFor: null,
    waitingSince: null,
    waitingDetail: null,
    lacks: [],
    quietSince: null,
    survivors: [],
  };
  if (step.retrying !== null || step.undoing !== null) {
    const reason =
      step.undoing === null
        ? `${step.reason ?? 'The step failed'}; a retry was pending`
        : `An undo was pending: ${step.undoing}`;
    Object.assign(step, nothingAsked, { state: 'failed', retrying: null, undoing: null, retryable: false, reason });
  }
  if ((step.state === 'failed' || state === 'unknown') && !step.abandonedByGoto) {
    Object.assign(step, nothingAsked, { retryable: false, approvals: [], typed: false });
    run.stretches.push({ what: 'halted', step: step.plan.path, attempt: step.attempts, from: at, to: null });
  }
  if (state === 'waiting')
    Object.assign(
      step,
      nothingAsked,
      step.waitingFor === 'answer' ? { state: 'deferred', reoffered: false } : { state: 'pending' },
    );
  if (state === 'succeeded' && step.service !== null)
    Object.assign(step, { state: 'pending', service: null, finishedAt: null });
  // The approval or start applied to the command on the other laptop, so it must be given again.
  if (step.state === 'pending') Object.assign(step, { released: false, typed: false, approvals: [] });
}

function names({ plan: { block } }: StepState, what: string): boolean {
  return JSON.stringify(block).includes(`{{${what}`);
}

/** Returns true if a step used temporary resources, directly or through a parameter. */
function usedSandbox(run: RunState, step: StepState): boolean {
  const { root, calls } = run.plan.snapshot;
  const frozen = step.plan.scope === '' ? root : calls[step.plan.scope];
  return (
    run.scratch.size > 0 && (names(step, 'scratch.') || (frozen?.open ?? []).some((name) => names(step, `${name}}}`)))
  );
}

/**
 * Returns the events to record for each step that had started on the original laptop.
 * @param there the run's state on that laptop
 */
export function inheritedStepEvents(
  there: RunState,
  taken: { run: string; device: string; head: { hash: string } },
): RunEventBody[] {
  return there.order
    .filter(({ startedAt, finishedAt }) => startedAt !== null || finishedAt !== null)
    .map(({ plan: { path }, state, effect }) => ({
      type: 'step.inherited',
      data: {
        step: path,
        state: effect === null ? state : 'running',
        run: taken.run,
        device: taken.device,
        head: taken.head.hash,
      },
    }));
}

/**
 * Returns events for the steps that the operator must resolve: those that were running on the other laptop, and those
 * whose results are in temporary resources there.
 */
export function unresolvedOutcomeEvents(run: RunState): RunEventBody[] {
  const device = run.created.taken_over?.device ?? '';
  return run.order.flatMap((step): RunEventBody[] => {
    const unknown = (reason: string): RunEventBody[] => [
      {
        type: 'step.unknown',
        data: { step: step.plan.path, attempt: step.effect?.attempt ?? step.attempts, survivors: [], reason },
      },
    ];
    if (step.effect !== null)
      return unknown(
        `This step was running on the other laptop (${device}). Its outcome is unknown, and it may still be running there`,
      );
    return step.state === 'succeeded' && step.plan.block.kind !== 'call' && usedSandbox(run, step)
      ? unknown(
          `The result of this step is in temporary storage on the other laptop (${device}). Run the step again, or mark it as done and give a reason`,
        )
      : [];
  });
}
