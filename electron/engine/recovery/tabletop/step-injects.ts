/** Pure rules for injects triggered by steps, so that a fast-moving exercise does not miss any. */
import type { RunEventBody } from '../../../contract/run/events.ts';
import type { RunState, StepState } from '../run/state/state.ts';
import { SCHEDULER_ACTOR } from '../run/state/tabletop/reduce-exercise.ts';
import { exerciseClockAt, type InjectState, isExerciseRunning } from '../run/state/tabletop/state.ts';
import { findStepBefore, injectTargetNames, stepsAffectedBy } from '../run/state/tabletop/view-exercise.ts';
import { createInjectEvents } from './inject-effects.ts';

/**
 * Returns the events for the first inject whose `after` step is done. Steps on a branch that was not taken trigger
 * nothing.
 */
export function injectAfterStep(runState: RunState): RunEventBody[] {
  return announceFirst(runState, (one) => {
    const state = runState.steps.get(findStepBefore(runState, one)?.path ?? '')?.state;
    return state === 'succeeded' || state === 'overridden';
  });
}

/**
 * Returns the events for the first timed inject that affects this step, which is about to be simulated. Injects are not
 * brought forward in unattended runs, where each step consumes its budget, or if the facilitator has set their time.
 */
export function injectBeforeStep(runState: RunState, { plan }: StepState): RunEventBody[] {
  if (runState.pace !== 'step') return [];
  return announceFirst(
    runState,
    (one) =>
      one.due_ms !== null &&
      one.moved === null &&
      one.inject.outcome !== undefined &&
      stepsAffectedBy(runState, one).some(({ id }) => injectTargetNames(plan).includes(id)),
  );
}

function announceFirst(runState: RunState, isDue: (one: InjectState) => boolean): RunEventBody[] {
  const { exercise } = runState;
  if (exercise === null || !isExerciseRunning(exercise) || exercise.inDebrief) return [];
  const due = exercise.injects.find((one) => one.fired === null && one.withdrawn === null && isDue(one));
  if (due === undefined) return [];
  return createInjectEvents(runState, exercise, due, exerciseClockAt(exercise, runState.last), SCHEDULER_ACTOR);
}
