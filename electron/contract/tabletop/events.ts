/**
 * Tabletop exercise events. `h_ms` is the time on the exercise clock, in milliseconds since H+0:00. The real time is in
 * the journal metadata of each event.
 */
import { z } from 'zod';
import { defineEvent } from '../run/define-event.ts';
import { Day, Id } from '../scalars.ts';
import { ExerciseInject, NoteKind, Participant, ExercisePlan, Presence, Rating, ExpectationVerdict } from './plan.ts';

const when = { h_ms: z.int(), by: z.string() };

export const EXERCISE_EVENTS = [
  defineEvent('exercise.planned', { ...when, plan: ExercisePlan }),
  defineEvent('exercise.person', {
    ...when,
    id: z.string(),
    ...Participant.shape,
    presence: Presence,
    reason: z.string().nullable(),
  }),
  /** Sets the clock to `h_ms` and its speed to `speed` thousandths of real time. A speed of 0 pauses it. */
  defineEvent('exercise.clock', { ...when, speed: z.int(), why: z.enum(['start', 'hold', 'go', 'speed', 'jump']) }),
  defineEvent('inject.added', { ...when, inject: ExerciseInject }),
  defineEvent('inject.edited', { ...when, inject: ExerciseInject }),
  defineEvent('inject.moved', { ...when, inject: Id, due_ms: z.int().nullable(), reason: z.string().nullable() }),
  defineEvent('inject.withdrawn', { ...when, inject: Id, reason: z.string() }),
  defineEvent('exercise.scored', {
    ...when,
    inject: Id,
    expectation: z.int(),
    verdict: ExpectationVerdict.nullable(),
    seen_ms: z.int(),
    note: z.string().nullable(),
  }),
  defineEvent('exercise.noted', {
    ...when,
    kind: NoteKind,
    text: z.string(),
    who: z.string(),
    inject: Id.nullable(),
    step: z.string().nullable(),
    owner: z.string().nullable(),
    due: Day.nullable(),
  }),
  /** `note` is the index among the run's `exercise.noted` events. */
  defineEvent('exercise.corrected', {
    ...when,
    note: z.int(),
    text: z.string(),
    who: z.string(),
    owner: z.string().nullable(),
    due: Day.nullable(),
  }),
  defineEvent('exercise.debrief', { ...when, open: z.boolean() }),
  defineEvent('exercise.rated', { ...when, objective: Id, rating: Rating, reason: z.string().nullable() }),
  /** Committed with `exercise.ended` for each gap, and raises an action item. For an `action`, `objective` is its inject. */
  defineEvent('exercise.unmet', {
    ...when,
    objective: Id,
    text: z.string(),
    reason: z.string().nullable(),
    gap: z.enum(['partly', 'action']).optional(),
    owner: z.string().optional(),
    due: z.string().optional(),
  }),
  defineEvent('exercise.ended', { ...when, why: z.enum(['over', 'real-emergency']), reason: z.string() }),
] as const;
