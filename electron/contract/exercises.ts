/** The exercise schedule and history: what is due when, and how past exercises performed against their RTO and RPO. */
import { z } from 'zod';
import { ExerciseKind, Mode } from './vocabulary.ts';
import { TabletopSummary } from './tabletop/result.ts';

/**
 * Explains why a rehearsal does not count as this exercise. Shown in the window, the terminal and the calendar file.
 */
export function describeEmulation(emulated: string): string {
  return `A rehearsal does not count because it only emulates ${emulated}. Run this exercise on the real systems, then add the result under “history:” in the runbook file. A live recovery also counts, but it runs the entire runbook against production.`;
}

/** A recurring exercise, with its next due date and what it would verify. */
export const ScheduledExercise = z.object({
  runbook: z.string(),
  runbook_title: z.string(),
  system: z.string(),
  title: z.string(),
  kind: ExerciseKind,
  every: z.string(), // as written in the runbook: `90d`, `3mo`
  at: z.string(),
  last: z.string().nullable(),
  overdue_days: z.int(), // 0 if not overdue; the times above are RFC 3339 UTC
  duration_s: z.number().nullable(),
  scope: z.string().nullable(),
  objective: z.string().nullable(),
  success: z.array(z.string()),
  rehearsal_emulates: z.string().optional(),
});
export type ScheduledExercise = z.infer<typeof ScheduledExercise>;

/** The verifications of one key version that are due on the same day. */
export const ScheduledCeremony = z.object({
  kind: z.literal('ceremony'),
  key: z.string(),
  version: z.int(),
  title: z.string(),
  at: z.string(),
  last: z.string().nullable(), // when a ceremony last verified the key itself
  overdue_days: z.int(), // 0 if not overdue
  tasks: z.array(z.string()),
});
export type ScheduledCeremony = z.infer<typeof ScheduledCeremony>;

export type CalendarEntry = ScheduledExercise | ScheduledCeremony;

/** Merges exercises and key ceremonies into one list, earliest first. */
export function sortByDueDate(
  exercises: readonly ScheduledExercise[],
  ceremonies: readonly ScheduledCeremony[],
): CalendarEntry[] {
  return [...exercises, ...ceremonies].toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at));
}

/** An exercise that is triggered by an event, such as a key rotation, and has no due date. */
export const TriggeredExercise = z.object({
  runbook: z.string(),
  runbook_title: z.string(),
  system: z.string(),
  title: z.string(),
  kind: ExerciseKind,
  after: z.string(),
  rehearsal_emulates: z.string().optional(),
  last: z.string().nullable(),
});
export type TriggeredExercise = z.infer<typeof TriggeredExercise>;

/**
 * Result of an exercise or recovery. Durations are in seconds. `run` is null for a result from the runbook's `history`.
 */
export const ExerciseEntry = z.object({
  runbook: z.string(),
  runbook_title: z.string(),
  test: z.string(),
  run: z.string().nullable(),
  mode: Mode.nullable(),
  at: z.string(),
  rto_s: z.number().nullable(),
  rto_target_s: z.number().nullable(),
  rpo_s: z.number().nullable(),
  rpo_target_s: z.number().nullable(),
  status: z.enum(['met', 'missed', 'unmeasured']), // considers only the objectives that were measured
  said: z.string().nullable(),
  note: z.string().nullable(), // note from the runbook's history
  tabletop: TabletopSummary.optional(), // a tabletop has no timings, so `status` derives from this
});
export type ExerciseEntry = z.infer<typeof ExerciseEntry>;

export const ExerciseCalendar = z.object({
  drills: z.array(ScheduledExercise), // most overdue first
  ceremonies: z.array(ScheduledCeremony), // most overdue first
  after_events: z.array(TriggeredExercise),
  results: z.array(ExerciseEntry), // latest first
});
export type ExerciseCalendar = z.infer<typeof ExerciseCalendar>;
