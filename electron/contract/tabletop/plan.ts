/** The exercise plan: its settings, its participants, and the injects added to those of the runbook. */
import { z } from 'zod';
import { InjectBlock } from '../runbook.ts';
import { Day, durationSeconds, Id } from '../scalars.ts';
import { parseTypedDuration } from '../typed-duration.ts';
import { DAY_MS, formatClock, iso } from '../wording.ts';

/** Maximum size of the plan settings or of one inject, as UTF-8 JSON. Each must fit in a single journal event. */
export const MAX_PLAN_BYTES = 12 * 1024;

const MAX_EXERCISE_MS = 999 * 3_600_000;

export const Objective = z.strictObject({ id: Id, text: z.string().min(1).max(1000) });
export type Objective = z.infer<typeof Objective>;

/**
 * The HSEEP ratings, and `N` for an objective that the exercise did not get to. `S` counts as met, and only comes from
 * answers files and earlier releases.
 */
export const Rating = z.enum(['P', 'S', 'M', 'U', 'N']);
export type Rating = z.infer<typeof Rating>;

/** Short labels for the exercise screen and the report. */
export const RATING_WORDS: Readonly<Record<Rating, string>> = {
  P: 'Met',
  S: 'Met, some challenges',
  M: 'Partly met',
  U: 'Not met',
  N: 'Not reached',
};

/** A time on the exercise clock, such as `H+0:45` or `H+0:45:30`. */
export const ExerciseTime = z
  .string()
  .regex(/^H\+\d{1,3}:[0-5]\d(?::[0-5]\d)?$/u, 'expected an exercise time such as H+0:45 or H+0:45:30');

export const ExercisePlan = z.strictObject({
  title: z.string().min(1).max(200),
  /** Read aloud at the start. Defaults to the runbook's scenario. */
  story: z.string().max(4000).optional(),
  /** Scenario id. Absent for a tabletop that is based on a runbook. */
  scenario: Id.optional(),
  /** For a scenario, the systems on this laptop that its story mentions. */
  systems: z.array(Id).max(100).optional(),
  organisation: z.string().max(200).optional(),
  /** Only visible to the facilitator. */
  note: z.string().max(4000).optional(),
  scope: z.string().max(2000).default(''),
  excluded: z.array(z.string().max(300)).max(20).default([]),
  objectives: z.array(Objective).max(20).default([]),
  rules: z.array(z.string().max(500)).max(20).default([]),
  /** When the exercise ends: a time on the exercise clock, and a free-text condition. */
  end: z.strictObject({ at: ExerciseTime.optional(), when: z.string().max(500).default('') }).default({ when: '' }),
  /** Percentage of the points that is required to pass. */
  pass_percent: z.int().min(1).max(100).default(75),
  facilitator: z.string().max(200).optional(),
  observers: z.array(z.string().max(200)).max(20).default([]),
  /** The run that this plan was copied from. */
  reused_from: z.string().optional(),
});
export type ExercisePlan = z.infer<typeof ExercisePlan>;

/**
 * `here`: present. `absent`: simulated as unreachable. `gone`: has actually left. `missing`: invited but did not
 * attend.
 */
export const Presence = z.enum(['here', 'absent', 'gone', 'missing']);
export type Presence = z.infer<typeof Presence>;

/** A participant has only a name and roles, because an exercise stores no contact details. */
export const Participant = z.strictObject({
  name: z.string().trim().min(1).max(200),
  role: z.string().min(1).max(100),
  organisation: z.string().max(200).optional(),
});
export type Participant = z.infer<typeof Participant>;

/** `stock` is the id of the built-in inject that this one is based on. */
export const ExerciseInject = InjectBlock.extend({ stock: Id.optional() });
export type ExerciseInject = z.infer<typeof ExerciseInject>;

export const ExpectationVerdict = z.enum(['met', 'partly', 'missed']);
export type ExpectationVerdict = z.infer<typeof ExpectationVerdict>;
/** Expected actions and objectives are rated on one scale, but stored with different values. */
export const RATING_OF_VERDICT: Readonly<Record<ExpectationVerdict, Rating>> = { met: 'P', partly: 'M', missed: 'U' };
/** A `lesson` is a gap, which becomes an action item if it has an owner. A `strength` is something that went well. */
export const NoteKind = z.enum(['answer', 'observation', 'lesson', 'decision', 'strength']);
export type NoteKind = z.infer<typeof NoteKind>;

const words = z.string().max(2000);
const noteFields = {
  text: words.min(1),
  who: z.string().max(200).optional(),
  owner: z.string().max(200).optional(),
  due: Day.optional(),
};

export const Assignment = z.strictObject(noteFields).pick({ owner: true, due: true });
export type Assignment = z.infer<typeof Assignment>;

const USUAL_DUE_DAYS = 30;

/** Returns the due date that is proposed for an action item. */
export const proposeDueDate = (now: number): string => iso(now + USUAL_DUE_DAYS * DAY_MS).slice(0, 10);

/** Facilitator actions. Times are in milliseconds on the exercise clock. */
export const FacilitatorAction = z.discriminatedUnion('act', [
  z.strictObject({ act: z.literal('plan'), plan: ExercisePlan }),
  /** Copies the plan, participants, added injects and rescheduled times from an earlier exercise. */
  z.strictObject({ act: z.literal('reuse'), run: z.string() }),
  z.strictObject({ act: z.literal('person'), ...Participant.shape, presence: Presence, reason: words.optional() }),
  /** With `held`, the clock starts paused. */
  z.strictObject({ act: z.literal('start'), held: z.boolean().optional() }),
  z.strictObject({ act: z.literal('hold') }),
  z.strictObject({ act: z.literal('go') }),
  /** In thousandths of real time. */
  z.strictObject({ act: z.literal('speed'), speed: z.int().min(100).max(120_000) }),
  z.strictObject({
    act: z.literal('jump'),
    to_ms: z.int().min(0).max(MAX_EXERCISE_MS),
  }),
  z.strictObject({ act: z.literal('fire'), inject: Id }),
  z.strictObject({ act: z.literal('add'), inject: ExerciseInject }),
  /** Replaces the inject with this id. It must not have fired yet. */
  z.strictObject({ act: z.literal('edit'), inject: ExerciseInject }),
  /** Adds a built-in inject. `at` overrides its default time. */
  z.strictObject({ act: z.literal('stock'), stock: Id, at: InjectBlock.shape.at.optional() }),
  /** Reschedules an inject. A null time means that it is fired manually. */
  z.strictObject({
    act: z.literal('move'),
    inject: Id,
    to_ms: z.int().min(0).max(MAX_EXERCISE_MS).nullable(),
    reason: words.optional(),
  }),
  z.strictObject({ act: z.literal('withdraw'), inject: Id, reason: words }),
  /** A null `verdict` clears the score. `seen_ms` is when the action was observed, and defaults to now. */
  z.strictObject({
    act: z.literal('score'),
    inject: Id,
    expectation: z.int().min(0).max(99),
    verdict: ExpectationVerdict.nullable(),
    seen_ms: z.int().min(0).optional(),
    note: words.optional(),
  }),
  z.strictObject({
    act: z.literal('note'),
    kind: NoteKind,
    ...noteFields,
    inject: Id.optional(),
    step: z.string().max(400).optional(),
  }),
  /** Replaces the content of the note at this index. Its kind and time stay the same. */
  z.strictObject({ act: z.literal('correct'), note: z.int().min(0), ...noteFields }),
  /** During the debrief, no injects fire, and participants see the ratings, decisions, strengths and lessons. */
  z.strictObject({ act: z.literal('debrief'), open: z.boolean() }),
  z.strictObject({ act: z.literal('rate'), objective: Id, rating: Rating, reason: words.optional() }),
  /**
   * A participant approves a step. No credential is required, because nothing is executed. With `instead`, anyone can
   * stand in for the approver.
   */
  z.strictObject({
    act: z.literal('approve'),
    step: z.string().max(400),
    person: z.string(),
    instead: z.boolean().optional(),
  }),
  /** `assign` applies to the action items that the end raises. */
  z.strictObject({ act: z.literal('end'), reason: words.optional(), assign: Assignment.optional() }),
  /** Ends the exercise immediately because of a real emergency. */
  z.strictObject({ act: z.literal('stop'), reason: words.optional() }),
]);
export type FacilitatorAction = z.infer<typeof FacilitatorAction>;

/** Converts a time such as `H+0:45` to milliseconds. Returns null for `manual`. */
export function parseExerciseTime(at: string): number | null {
  const [, hours, minutes, seconds = '0'] = /^H\+(\d+):(\d\d)(?::(\d\d))?$/u.exec(at) ?? [];
  return hours === undefined || minutes === undefined
    ? null
    : (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) * 1000;
}

/**
 * Parses user input such as `45`, `45 min`, `1 h 30 min`, `1:30` or `H+1:30` to milliseconds. Returns null if it is
 * invalid.
 */
export function parseTypedExerciseTime(typed: string): number | null {
  const text = typed.trim().replace(/^h\+/iu, '');
  if (/^\d{1,3}:[0-5]\d(?::[0-5]\d)?$/u.test(text)) return parseExerciseTime(`H+${text}`);
  const duration = parseTypedDuration(text, 'min');
  const ms = duration === null ? null : durationSeconds(duration) * 1000;
  return ms === null || ms > MAX_EXERCISE_MS ? null : ms;
}

type ShownSeconds = 'always' | 'if-any' | 'never';

/** Formats a time as `0:45` or `1:10:05`, for a clock or a column. By default, seconds are only shown if they are not zero. */
export function formatExerciseTime(ms: number, seconds: ShownSeconds = 'if-any'): string {
  const clock = formatClock(Math.max(0, ms) / 1000);
  return seconds === 'always' || (seconds === 'if-any' && !clock.endsWith(':00')) ? clock : clock.slice(0, -3);
}

/** In a sentence, `0:45` alone would read as a time of day. */
export const formatElapsed = (ms: number, seconds?: ShownSeconds): string =>
  `${formatExerciseTime(ms, seconds)} elapsed`;

/** Returns the form that files and the audit log use, such as `H+0:45`. */
export const toStoredExerciseTime = (ms: number, seconds?: ShownSeconds): string =>
  `H+${formatExerciseTime(ms, seconds)}`;
