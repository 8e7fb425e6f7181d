/** The reducer for tabletop exercise events. */
import type { RunEvent } from '../../../../../contract/run/events.ts';
import type { RunState, StepState } from '../state.ts';
import type { ClockReading } from '../../../../../contract/run/clock-reading.ts';
import {
  type ExerciseState,
  findInject,
  pauseExerciseClock,
  type InjectState,
  newInjectState,
  exerciseClockAt,
  type ExerciseMoment,
} from './state.ts';
import { isFinalStepStatus, isSettled } from '../../../../../contract/run/final-status.ts';

export type ExerciseEvent = Extract<RunEvent, { type: `exercise.${string}` | `inject.${string}` }>;

export function isExerciseEvent(event: RunEvent): event is ExerciseEvent {
  return event.type.startsWith('exercise.') || event.type.startsWith('inject.');
}

export function applyExerciseEvent(run: RunState, event: ExerciseEvent, at: ClockReading): void {
  const { exercise } = run;
  if (exercise === null) throw new Error(`journal entry ${event.seq}: unexpected ${event.type} outside an exercise`);
  const twice: ExerciseMoment = { h_ms: event.data.h_ms ?? exerciseClockAt(exercise, at), at, by: event.data.by };
  switch (event.type) {
    case 'exercise.planned':
      exercise.plan = event.data.plan;
      exercise.planned = twice;
      return;
    case 'exercise.person':
      return person(exercise, event, twice);
    case 'exercise.clock':
      exercise.clock = { shown: event.data.h_ms, since: at, speed: event.data.speed };
      exercise.changes.push({ ...twice, speed: event.data.speed, why: event.data.why });
      if (event.data.why === 'start') exercise.started ??= twice;
      return;
    case 'exercise.noted':
      exercise.notes.push({ ...twice, ...event.data });
      return;
    case 'exercise.corrected': {
      const { note, text, who, owner, due } = event.data;
      const before = exercise.notes[note];
      if (before !== undefined) exercise.notes[note] = { ...before, text, who, owner, due, corrected: true };
      return;
    }
    case 'exercise.unmet':
      return; // The ratings are already in the state.
    case 'exercise.debrief':
      exercise.inDebrief = event.data.open;
      return;
    case 'exercise.rated':
      exercise.ratings.set(event.data.objective, { ...twice, rating: event.data.rating, reason: event.data.reason });
      return;
    case 'exercise.ended':
      pauseExerciseClock(exercise, at);
      exercise.ended = {
        ...twice,
        why: event.data.why,
        reason: event.data.reason,
        whole: run.order.every(isSettled),
      };
      return;
    case 'inject.added':
      exercise.injects.push(newInjectState(event.data.inject));
      return;
    case 'inject.edited':
      return changeInject(exercise, event.data.inject.id, (one) => {
        Object.assign(one, newInjectState(event.data.inject), { edited: true });
      });
    case 'inject.fired':
      run.injects.push(event.data.inject);
      return changeInject(exercise, event.data.inject, (one) => {
        one.fired ??= { ...twice, timed: event.data.by === SCHEDULER_ACTOR, order: run.injects.length };
      });
    case 'inject.moved':
      return changeInject(exercise, event.data.inject, (one) => {
        one.moved = { ...twice, from_ms: one.due_ms, reason: event.data.reason };
        one.due_ms = event.data.due_ms;
        one.withdrawn = null; // rescheduling reinstates a withdrawn inject
      });
    case 'inject.withdrawn':
      return changeInject(exercise, event.data.inject, (one) => {
        one.withdrawn = { ...twice, reason: event.data.reason };
      });
    case 'exercise.scored':
      return changeInject(exercise, event.data.inject, ({ scores }) => {
        const { expectation, verdict, seen_ms, note } = event.data;
        if (verdict === null) scores.delete(expectation);
        else scores.set(expectation, { ...twice, verdict, seen_ms, note });
      });
  }
}

/** The actor that is recorded for injects that fire automatically. */
export const SCHEDULER_ACTOR = 'schedule';

function changeInject(exercise: ExerciseState, id: string, change: (one: InjectState) => void): void {
  const one = findInject(exercise, id);
  if (one !== undefined) change(one);
}

function person(
  exercise: ExerciseState,
  { data }: Extract<ExerciseEvent, { type: 'exercise.person' }>,
  twice: ExerciseMoment,
): void {
  const { id, name, role, organisation, presence, reason } = data;
  const changed = [...(exercise.people.get(id)?.changed ?? []), twice];
  exercise.people.set(id, {
    id,
    name,
    role,
    ...(organisation === undefined ? {} : { organisation }),
    presence,
    reason,
    changed,
  });
}

/** Records a step's timing on the exercise clock. It is called after each event for the step. */
export function recordStepOnExerciseClock(
  exercise: ExerciseState,
  { plan: { path }, state }: StepState,
  at: ClockReading,
): void {
  const now = exerciseClockAt(exercise, at);
  const known = exercise.steps.get(path);
  const isOver = isFinalStepStatus(state);
  if (known === undefined && state === 'pending') return;
  if (isOver && known?.to !== null && known !== undefined) return;
  exercise.steps.set(path, { from: known?.from ?? now, to: isOver ? now : null });
  if (isOver && state !== 'not_executed') exercise.lastOver = now;
}
