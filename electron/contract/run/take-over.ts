/**
 * A run that goes on with one of another laptop: the other run's events make the state, then everything that only that laptop
 * could answer for (what ran there, what a person was about to do there) becomes a question here. Pure.
 */
import type { BlobReference, RunEvent, RunEventBody } from './events.ts';
import { applyEvent, prepareToContinue, createRunState } from './reduce-run.ts';
import type { RunPlan } from './plan.ts';
import { type RunState, type StepState, toClockReading, addPresentPerson } from './state.ts';
import type { ClockReading } from './clock-reading.ts';

/** Between a person's role and the laptop on which they had it. */
export const ON_OTHER_LAPTOP = ', on ';

type Created = RunEvent & { type: 'run.created' };

/**
 * @param event the run's own `run.created`
 * @param entries the events of the run that it goes on with, the first being its `run.created`
 * @param readPlan as `createRunState`; what was edited on the other laptop is in `plan` already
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
    throw new Error(`what was taken over with the run ${id} does not begin with its creation`);
  const runState = createRunStateWithTakeover(id, plan, first, entries); // that one may have been taken over itself
  for (const there of rest) applyEvent(runState, there);
  return Object.assign(takeUp(runState, event, taken.device), { readPlan });
}

function takeUp(runState: RunState, event: Created, device: string): RunState {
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
    parked: null,
  });
  // The values at the top were frozen here as they stood there last, or were given again.
  for (const path of runState.ownValues.keys()) if (!path.includes('/')) runState.ownValues.delete(path);
  prepareToContinue(runState, (step) => usedScratch(runState, step));
  // The person who was there is not here, unless it is the one who goes on.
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
  runState.lookout.push(`Taken over from ${device}: steps that were done there count as done`);
  if (left.length > 0)
    runState.lookout.push(`Some files are still in the run's folder on ${device}: those of ${left.join(', ')}`);
  if ([...runState.scratch.values()].some(({ checked }) => !checked))
    runState.lookout.push(`Temporary resources on ${device} may still exist`);
  return runState;
}

/** What was under way keeps its effect: that its outcome is unknown is recorded (`unresolvedOutcomeEvents`). */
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
        ? `${step.reason ?? 'It failed'}; it was about to run again`
        : `It was about to be undone: ${step.undoing}`;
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
  // The person who approved or started it saw the other laptop's command: it is asked for here again.
  if (step.state === 'pending') Object.assign(step, { released: false, typed: false, approvals: [] });
}

function names({ plan: { block } }: StepState, what: string): boolean {
  return JSON.stringify(block).includes(`{{${what}`);
}

/** Whether a step worked in scratch places, by itself or by a param that is filled from them. */
function usedScratch(run: RunState, step: StepState): boolean {
  const { root, calls } = run.plan.snapshot;
  const frozen = step.plan.scope === '' ? root : calls[step.plan.scope];
  return (
    run.scratch.size > 0 && (names(step, 'scratch.') || (frozen?.open ?? []).some((name) => names(step, `${name}}}`)))
  );
}

/** What is recorded of every step that had begun there. @param there the run as it stood on that laptop */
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

/** What only a person can say: how that ended which was under way there, and what to do about what lies in scratch places there. */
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
        `This step was running on the other laptop (${device}). Its outcome is unknown, and it may still run there`,
      );
    return step.state === 'succeeded' && step.plan.block.kind !== 'call' && usedScratch(run, step)
      ? unknown(
          `Its result is in temporary places on the other laptop (${device}). Run it again, or say why it is done`,
        )
      : [];
  });
}
