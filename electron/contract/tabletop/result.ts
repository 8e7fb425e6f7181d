/**
 * The result of a tabletop exercise. The report, `exercises score`, all lists, the due dates and the annual
 * report use it.
 */
import { z } from 'zod';
import type { Rating } from './plan.ts';
import type { InjectView } from './view.ts';
import { RESULT_WORDS } from '../results.ts';

/**
 * `held`: the exercise had no objectives and no points. `not-judged`: they were not evaluated, or no inject was played
 * to test them.
 */
export const ExerciseOutcome = z.enum([
  'passed',
  'passed-with-gaps',
  'failed',
  'not-judged',
  'held',
  'stopped',
  'unfinished',
]);
export type ExerciseOutcome = z.infer<typeof ExerciseOutcome>;

export const OUTCOME_WORDS: Readonly<Record<ExerciseOutcome, string>> = {
  passed: RESULT_WORDS.passed,
  'passed-with-gaps': 'Passed with gaps',
  failed: RESULT_WORDS.failed,
  'not-judged': 'Not evaluated',
  held: 'Not evaluated',
  stopped: 'Stopped',
  unfinished: 'Not finished',
};

/** `summary` explains the outcome in one or two sentences. */
export const ExerciseResult = z.object({ outcome: ExerciseOutcome, summary: z.string() });
export type ExerciseResult = z.infer<typeof ExerciseResult>;

/**
 * Summary of a tabletop for lists. `systems` is only set for a scenario, which has no runbook, and lists the systems
 * that it covered.
 */
export const TabletopSummary = ExerciseResult.extend({ title: z.string(), systems: z.array(z.string()).optional() });
export type TabletopSummary = z.infer<typeof TabletopSummary>;

export interface JudgedExercise {
  plan: { pass_percent: number };
  objectives: readonly { rating: Rating | null }[];
  injects: readonly Pick<InjectView, 'state'>[];
  score: { points: number; judged: number; come: number; open: number };
  clock: { state: string };
  ended: { why: 'over' | 'real-emergency' } | null;
}

/** An inject that was withdrawn does not count, even if it had been announced. */
export function countPlayedInjects({ injects }: Pick<JudgedExercise, 'injects'>): number {
  return injects.filter(({ state }) => state === 'fired').length;
}

/**
 * Returns the points that the pass mark applies to. Scoring is optional in an exercise with objectives, so only the
 * scored actions count there.
 */
export function countedPoints({ judged, come }: { judged: number; come: number }, hasObjectives: boolean): number {
  return hasObjectives ? judged : come;
}

/** Returns null if the outcome is neither a pass nor a fail. */
export function isPassed(outcome: ExerciseOutcome): boolean | null {
  if (outcome === 'passed' || outcome === 'passed-with-gaps') return true;
  return outcome === 'failed' ? false : null;
}

/** A tabletop stays due until one passes, or until one with nothing to evaluate is held. */
export function movesDueDate(outcome: ExerciseOutcome): boolean {
  return outcome === 'held' || isPassed(outcome) === true;
}

export function describeResult({ outcome, summary }: ExerciseResult): string {
  return `${OUTCOME_WORDS[outcome]}. ${summary}`;
}
