/**
 * Fires each timed inject exactly once when the exercise clock reaches its time, regardless of pauses, jumps or speed
 * changes.
 */
import { SCHEDULER_ACTOR } from '../run/state/tabletop/reduce-exercise.ts';
import { pendingTimedInjects, exerciseClockAt } from '../run/state/tabletop/state.ts';
import type { RunEventBody } from '../../../contract/run/events.ts';
import type { ExerciseRun } from './exercise-run.ts';
import { createInjectEvents } from './inject-effects.ts';

/** Runs until `over` aborts. Injects that became due while no process owned the run fire immediately. */
export async function runInjectScheduler(context: ExerciseRun, over: AbortSignal): Promise<void> {
  while (!over.aborted) {
    const change = context.nextChange();
    const wait = await fireNext(context, over);
    if (wait === null) await change;
    else if (wait > 0) await sleepUntilChange(context, wait, change, over);
  }
}

/**
 * Fires the next due inject.
 * @returns Real milliseconds until another may be due, or null if none will fire automatically in the current state.
 */
async function fireNext(context: ExerciseRun, over: AbortSignal): Promise<number | null> {
  const { runState } = context;
  const { exercise } = runState;
  if (
    over.aborted ||
    exercise === null ||
    exercise.started === null ||
    exercise.ended !== null ||
    runState.aborted !== null ||
    runState.finished !== null
  )
    return null;
  const [next] = pendingTimedInjects(exercise);
  if (next === undefined) return null;
  const left = next.due_ms - exerciseClockAt(exercise, context.now());
  if (left > 0) return exercise.clock.speed === 0 ? null : Math.ceil((left * 1000) / exercise.clock.speed);
  // Check again on each retry, because the inject may have been withdrawn during a disk error.
  const events = (): RunEventBody[] =>
    pendingTimedInjects(exercise).some(({ inject }) => inject.id === next.inject.id)
      ? createInjectEvents(runState, exercise, next, exerciseClockAt(exercise, context.now()), SCHEDULER_ACTOR)
      : [];
  await context.record(events, over);
  return 0;
}

/** Sleeps for `ms` of real time or until the run changes. */
async function sleepUntilChange(
  context: ExerciseRun,
  ms: number,
  change: Promise<void>,
  over: AbortSignal,
): Promise<void> {
  const enough = new AbortController();
  const end = (): void => enough.abort();
  over.addEventListener('abort', end, { once: true });
  try {
    await Promise.race([context.clock.sleep(ms, enough.signal), change]);
  } finally {
    enough.abort();
    over.removeEventListener('abort', end);
  }
}
