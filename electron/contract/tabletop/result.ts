/**
 * Determines whether a tabletop exercise passed. The report, `exercises score`, all lists, the due dates and the annual
 * report use this result.
 */
import { z } from 'zod';
import { pluralize } from '../wording.ts';
import type { Rating } from './plan.ts';

/** `held`: the exercise had no objectives and no points. `not-judged`: it had some, but they were not evaluated. */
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
  passed: 'Passed',
  'passed-with-gaps': 'Passed with gaps',
  failed: 'Failed',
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
  score: { points: number; judged: number; come: number; pass: number; open: number };
  clock: { state: string };
  ended: { why: 'over' | 'real-emergency' } | null;
}

export function judgeExercise(exercise: JudgedExercise, isAborted: boolean): ExerciseResult {
  if (exercise.ended?.why === 'real-emergency')
    return { outcome: 'stopped', summary: 'The exercise was stopped because of a real emergency.' };
  if (isAborted) return { outcome: 'stopped', summary: 'The exercise was aborted.' };
  if (exercise.clock.state !== 'over') return { outcome: 'unfinished', summary: 'The exercise has not ended yet.' };
  const outcome = outcomeOf(exercise);
  const summary =
    outcome === 'held'
      ? 'The exercise had no objectives or scored actions.'
      : [describeObjectives(exercise), describePoints(exercise)].filter((part) => part !== '').join(' ');
  return { outcome, summary };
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

function outcomeOf({ objectives, score, plan }: JudgedExercise): ExerciseOutcome {
  const has = (rating: Rating | null): boolean => objectives.some((one) => one.rating === rating);
  const isShort = score.points < score.pass;
  const isOutOfReach = score.points + score.come - score.judged < score.pass;
  if (has('U') || isOutOfReach) return 'failed';
  if (objectives.length === 0) return score.come === 0 ? 'held' : isShort ? 'not-judged' : 'passed';
  // Scoring the expected actions is optional if the objectives are rated, but any scored actions must reach the pass
  // mark.
  if (has(null) || (isShort && score.points * 100 < score.judged * plan.pass_percent)) return 'not-judged';
  return has('M') ? 'passed-with-gaps' : 'passed';
}

function describeObjectives({ objectives }: JudgedExercise): string {
  const count = (...ratings: (Rating | null)[]): number =>
    objectives.filter(({ rating }) => ratings.includes(rating)).length;
  if (objectives.length === 0) return '';
  if (count(null) === objectives.length) return 'The objectives were not rated.';
  const met = count('P', 'S');
  const others = Object.entries({ 'partly met': count('M'), 'not met': count('U'), 'not rated': count(null) });
  const rest = others.flatMap(([words, number]) => (number === 0 ? [] : `, ${number} ${words}`)).join('');
  return `${met} of ${pluralize(objectives.length, 'objective', 'objectives')} met${rest}.`;
}

function describePoints({ score: { points, come, judged, pass, open } }: JudgedExercise): string {
  if (come === 0) return '';
  if (judged === 0) return 'The expected actions were not scored.';
  const unscored = open === 0 ? '' : `; ${pluralize(open, 'action was', 'actions were')} not scored`;
  return `The expected actions scored ${points} of ${come} points (${pass} required to pass)${unscored}.`;
}
