/**
 * Determines whether a tabletop exercise passed. The report, `exercises score`, all lists, the due dates and the annual
 * report use this result.
 */
import { z } from 'zod';
import { pluralize } from '../wording.ts';
import type { Rating } from './plan.ts';
import type { InjectView } from './view.ts';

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
  injects: readonly Pick<InjectView, 'state'>[];
  score: { points: number; judged: number; come: number; open: number };
  clock: { state: string };
  ended: { why: 'over' | 'real-emergency' } | null;
}

export function judgeExercise(exercise: JudgedExercise, isAborted: boolean): ExerciseResult {
  if (exercise.ended?.why === 'real-emergency')
    return { outcome: 'stopped', summary: 'The exercise was stopped because of a real emergency.' };
  if (isAborted) return { outcome: 'stopped', summary: 'The exercise was aborted.' };
  if (exercise.clock.state !== 'over') return { outcome: 'unfinished', summary: 'The exercise has not ended yet.' };
  const outcome = outcomeOf(exercise);
  const objectives =
    outcome === 'held' ? 'The exercise had no objectives or scored actions.' : describeObjectives(exercise);
  const isUnplayed = outcome !== 'held' && countPlayedInjects(exercise) === 0;
  const parts = isUnplayed
    ? ['No inject was played.', objectives]
    : [objectives, describeInjects(exercise), describePoints(exercise)];
  return { outcome, summary: parts.filter((part) => part !== '').join(' ') };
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

export function passMark(points: number, { pass_percent }: JudgedExercise['plan']): number {
  return Math.ceil((points * pass_percent) / 100);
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

function outcomeOf(exercise: JudgedExercise): ExerciseOutcome {
  const { objectives, injects, score, plan } = exercise;
  const has = (rating: Rating | null): boolean => objectives.some((one) => one.rating === rating);
  const isOutOfReach = score.points + score.come - score.judged < passMark(score.come, plan);
  if (has('U') || isOutOfReach) return 'failed';
  const hasObjectives = objectives.length > 0;
  if (countPlayedInjects(exercise) === 0) return hasObjectives || injects.length > 0 ? 'not-judged' : 'held';
  if (!hasObjectives && score.come === 0) return 'held';
  if (has(null) || score.points < passMark(countedPoints(score, hasObjectives), plan)) return 'not-judged';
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

/** Returns an empty string if all injects were played. */
function describeInjects(exercise: JudgedExercise): string {
  const played = countPlayedInjects(exercise);
  const all = exercise.injects.length;
  return played === all ? '' : `${played} of ${all} injects played.`;
}

/** Does not use the stored pass mark, because reports signed by earlier versions include unscored actions in it. */
function describePoints({ score, objectives, plan }: JudgedExercise): string {
  const { points, come, judged, open } = score;
  if (come === 0) return '';
  if (judged === 0) return 'The expected actions were not scored.';
  const counted = countedPoints(score, objectives.length > 0);
  const subject = counted === come ? 'The expected actions scored' : 'The scored actions earned';
  const unscored = open === 0 ? '' : `; ${pluralize(open, 'action was', 'actions were')} not scored`;
  return `${subject} ${points} of ${counted} points (${passMark(counted, plan)} required to pass)${unscored}.`;
}
