/** Decides whether a tabletop exercise passed. */
import { pluralize } from '../../../../../contract/wording.ts';
import type { Rating } from '../../../../../contract/tabletop/plan.ts';
import {
  type ExerciseOutcome,
  type ExerciseResult,
  type JudgedExercise,
  countPlayedInjects,
  countedPoints,
} from '../../../../../contract/tabletop/result.ts';

export function judgeExercise(exercise: JudgedExercise, isAborted: boolean): ExerciseResult {
  if (exercise.ended?.why === 'real-emergency')
    return { outcome: 'stopped', summary: 'The exercise was stopped because of a real emergency.' };
  if (isAborted) return { outcome: 'stopped', summary: 'The exercise was aborted.' };
  if (exercise.clock.state !== 'over') return { outcome: 'unfinished', summary: 'The exercise has not ended yet.' };
  const outcome = outcomeOf(exercise);
  const objectives =
    outcome === 'held' ? 'The exercise had no objectives or scored actions.' : describeObjectives(exercise);
  const isUnplayed = outcome !== 'held' && countPlayedInjects(exercise) === 0;
  // A sufficient score would contradict a failure that an objective caused.
  const points = outcome === 'failed' && !isOutOfReach(exercise) ? '' : describePoints(exercise);
  const parts = isUnplayed ? ['No inject was played.', objectives] : [objectives, describeInjects(exercise), points];
  return { outcome, summary: parts.filter((part) => part !== '').join(' ') };
}

export function passMark(points: number, { pass_percent }: JudgedExercise['plan']): number {
  return Math.ceil((points * pass_percent) / 100);
}

const isOutOfReach = ({ score, plan }: JudgedExercise): boolean =>
  score.points + score.come - score.judged < passMark(score.come, plan);

function outcomeOf(exercise: JudgedExercise): ExerciseOutcome {
  const { objectives, injects, score, plan } = exercise;
  const has = (rating: Rating | null): boolean => objectives.some((one) => one.rating === rating);
  if (has('U') || isOutOfReach(exercise)) return 'failed';
  const hasObjectives = objectives.length > 0;
  if (countPlayedInjects(exercise) === 0) return hasObjectives || injects.length > 0 ? 'not-judged' : 'held';
  if (!hasObjectives && score.come === 0) return 'held';
  if (has(null) || score.points < passMark(countedPoints(score, hasObjectives), plan)) return 'not-judged';
  if (hasObjectives && objectives.every(({ rating }) => rating === 'N')) return 'not-judged';
  return has('M') || has('N') ? 'passed-with-gaps' : 'passed';
}

function describeObjectives({ objectives }: JudgedExercise): string {
  const count = (...ratings: (Rating | null)[]): number =>
    objectives.filter(({ rating }) => ratings.includes(rating)).length;
  if (objectives.length === 0) return '';
  if (count(null) === objectives.length) return 'The objectives were not rated.';
  const met = count('P', 'S');
  const others = Object.entries({
    'partly met': count('M'),
    'not met': count('U'),
    'not reached': count('N'),
    'not rated': count(null),
  });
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
