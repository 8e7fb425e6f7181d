/** Schemas for the facilitator's view of an exercise. */
import { z } from 'zod';
import { Id } from '../scalars.ts';
import { NoteKind, ExercisePlan, Presence, Rating, ExpectationVerdict } from './plan.ts';

const Ms = z.int();
/** `h_ms` is the time on the exercise clock, and `at` is the real time in RFC 3339. */
const timingFields = { h_ms: Ms, at: z.string(), by: z.string() };
const Timing = z.object(timingFields);

export const ExpectationView = z.object({
  action: z.string(),
  within_s: z.number().nullable(),
  score: z.int(),
  due_ms: Ms.nullable(),
  verdict: ExpectationVerdict.nullable(),
  late: z.boolean(),
  seen_ms: Ms.nullable(),
  points: z.int(),
  note: z.string().nullable(),
  by: z.string().nullable(),
});
export type ExpectationView = z.infer<typeof ExpectationView>;

export const InjectView = z.object({
  id: Id,
  title: z.string(),
  see: z.string().nullable(),
  text: z.string().nullable(),
  for: z.array(z.string()),
  questions: z.array(z.string()),
  hints: z.array(z.string()),
  note: z.string().nullable(),
  stock: z.string().nullable(),
  state: z.enum(['to-come', 'fired', 'withdrawn']),
  due_ms: Ms.nullable(), // null if fired manually
  after: z.object({ id: z.string(), title: z.string() }).nullable(), // the step that triggers it, unless it is due earlier
  planned_ms: Ms.nullable(), // original time from the runbook or the plan
  fired: Timing.extend({ timed: z.boolean(), order: z.int(), early_ms: Ms.nullable() }).nullable(), // `early_ms` is negative if it fired late
  withdrawn: Timing.extend({ reason: z.string() }).nullable(),
  /**
   * The outcome that the inject forces. `affects` lists the steps and checks, and whether each had finished before it
   * fired.
   */
  outcome: z.enum(['fail', 'unknown']).nullable(),
  affects: z.array(z.object({ id: z.string(), title: z.string(), over: z.boolean() })),
  dead: z.array(z.string()),
  absent: z.array(z.string()),
  expectations: z.array(ExpectationView),
  points: z.int(),
  possible: z.int(),
});
export type InjectView = z.infer<typeof InjectView>;

const PersonView = z.object({
  id: z.string(),
  name: z.string(),
  role: z.string(),
  organisation: z.string().nullable(),
  presence: Presence,
  reason: z.string().nullable(),
  since_ms: Ms,
});
export const ExerciseNoteView = z.object({
  ...timingFields,
  kind: NoteKind,
  text: z.string(),
  who: z.string(),
  inject: z.string().nullable(),
  step: z.string().nullable(),
  owner: z.string().nullable(),
  due: z.string().nullable(),
  corrected: z.boolean().optional(),
});
export type ExerciseNoteView = z.infer<typeof ExerciseNoteView>;
const ObjectiveView = z.object({
  id: Id,
  text: z.string(),
  rating: Rating.nullable(),
  reason: z.string().nullable(),
});

/** The clock at the time the view was built. It advances at `speed` thousandths of real time. */
export const ExerciseClockView = z.object({
  h_ms: Ms,
  at: z.string(),
  speed: z.int(),
  state: z.enum(['planned', 'running', 'held', 'over']),
  started_at: z.string().nullable(),
});
export type ExerciseClockView = z.infer<typeof ExerciseClockView>;

export const ExerciseView = z.object({
  plan: ExercisePlan,
  scenario: z.string(),
  is_planned: z.boolean(), // false if the plan is the default from the runbook
  clock: ExerciseClockView,
  changes: z.array(z.object({ ...timingFields, speed: z.int(), why: z.string() })),
  end_ms: Ms.nullable(), // planned end time
  in_debrief: z.boolean(),
  target_ms: Ms.nullable(),
  forecast_ms: Ms.nullable(),
  injects: z.array(InjectView),
  people: z.array(PersonView),
  notes: z.array(ExerciseNoteView),
  objectives: z.array(ObjectiveView),
  score: z.object({
    points: z.int(),
    judged: z.int(),
    come: z.int(),
    possible: z.int(),
    pass: z.int(),
    open: z.int(),
    passed: z.boolean().nullable(), // overall result, including objectives; null until the end
  }),
  steps: z.array(z.object({ id: z.string(), from_ms: Ms, to_ms: Ms.nullable() })),
  alive: z.array(z.string()), // the runbook's dependencies that are up
  ended: z.object({ ...timingFields, why: z.enum(['over', 'real-emergency']), reason: z.string() }).nullable(),
});
export type ExerciseView = z.infer<typeof ExerciseView>;

/** The debrief results as shown to participants. */
export const DebriefView = z.object({
  objectives: z.array(z.object({ text: z.string(), rating: Rating.nullable() })),
  decisions: z.array(z.string()),
  strengths: z.array(z.string()),
  lessons: z.array(z.object({ text: z.string(), owner: z.string().nullable(), due: z.string().nullable() })),
});
export type DebriefView = z.infer<typeof DebriefView>;
