/** Scores the participants' responses in a tabletop exercise. */
import { expectationsOf, type InjectExpectation } from '../../../../../contract/runbook.ts';
import { durationSeconds } from '../../../../../contract/scalars.ts';
import type { ExercisePlan } from '../../../../../contract/tabletop/plan.ts';
import { countedPoints } from '../../../../../contract/tabletop/result.ts';
import type { ExerciseState, InjectState, ScoreState } from './state.ts';
import { passMark } from './judge-exercise.ts';

export interface ScoredExpectation {
  expectation: InjectExpectation;
  /** Deadline in milliseconds on the exercise clock. Null if there is no time limit or the inject has not fired. */
  due_ms: number | null;
  given: ScoreState | null;
  /** The expectation was met after its deadline. */
  late: boolean;
  points: number;
  possible: number;
}

/**
 * Awards full points if an expectation is met on time, half (rounded down) if it is met late or partly, and none if it
 * is missed.
 */
export function scoreInject({ inject, fired, scores }: InjectState): ScoredExpectation[] {
  return expectationsOf(inject).map((expectation, index) => {
    const due_ms =
      fired === null || expectation.within === undefined
        ? null
        : fired.h_ms + durationSeconds(expectation.within) * 1000;
    const given = scores.get(index) ?? null;
    const late = given?.verdict === 'met' && due_ms !== null && given.seen_ms > due_ms;
    const possible = expectation.score ?? 0;
    return { expectation, due_ms, given, late, possible, points: pointsOf(given, late, possible) };
  });
}

function pointsOf(given: ScoreState | null, late: boolean, possible: number): number {
  switch (given?.verdict) {
    case 'met':
      return late ? Math.floor(possible / 2) : possible;
    case 'partly':
      return Math.floor(possible / 2);
    case 'missed':
    case undefined:
      return 0;
  }
}

export interface ExerciseScore {
  points: number;
  /**
   * Points available from the expectations scored so far, from fired injects, and from all planned injects. Withdrawn
   * injects are excluded.
   */
  judged: number;
  come: number;
  possible: number;
  /**
   * Points required to pass. This is a percentage of all planned points during the exercise, and of `countedPoints`
   * once it has ended.
   */
  pass: number;
  /** Number of unscored expectations of fired injects. */
  open: number;
}

export function scoreExercise(exercise: ExerciseState, plan: ExercisePlan, isOver: boolean): ExerciseScore {
  const counted = exercise.injects.filter(({ withdrawn }) => withdrawn === null);
  const all = counted.flatMap(scoreInject);
  const come = counted.filter(({ fired }) => fired !== null).flatMap(scoreInject);
  const judged = come.filter(({ given }) => given !== null);
  const sum = (rows: readonly ScoredExpectation[]): number => rows.reduce((total, { possible }) => total + possible, 0);
  const points = judged.reduce((total, row) => total + row.points, 0);
  const available = { judged: sum(judged), come: sum(come) };
  const pass = passMark(isOver ? countedPoints(available, plan.objectives.length > 0) : sum(all), plan);
  return {
    points,
    ...available,
    possible: sum(all),
    pass,
    open: come.length - judged.length,
  };
}
