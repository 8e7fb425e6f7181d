import { describe, expect, it } from 'vitest';
import type { Rating } from '../../../../../../electron/contract/tabletop/plan.ts';
import type { JudgedExercise } from '../../../../../../electron/contract/tabletop/result.ts';
import { judgeExercise } from '../../../../../../electron/engine/recovery/run/state/tabletop/judge-exercise.ts';

/** Builds an exercise with four expected actions worth ten points each, or with none if `given` is null. */
function exercise(ratings: (Rating | null)[], given: { points: number; scored: number } | null): JudgedExercise {
  return {
    plan: { pass_percent: 75 },
    objectives: ratings.map((rating) => ({ rating })),
    injects: [{ state: 'fired' }],
    score:
      given === null
        ? { points: 0, judged: 0, come: 0, open: 0 }
        : { points: given.points, judged: given.scored * 10, come: 40, open: 4 - given.scored },
    clock: { state: 'over' },
    ended: { why: 'over' },
  };
}
const FULL = { points: 40, scored: 4 };

describe('the result of a tabletop', () => {
  it.each<[string, (Rating | null)[], typeof FULL | null, string]>([
    [
      'passed',
      ['P', 'S'],
      FULL,
      '2 of 2 objectives met. The expected actions scored 40 of 40 points (30 required to pass).',
    ],
    ['passed', ['P'], null, '1 of 1 objective met.'],
    ['passed', [], { points: 30, scored: 4 }, 'The expected actions scored 30 of 40 points (30 required to pass).'],
    ['passed', ['P'], { points: 0, scored: 0 }, '1 of 1 objective met. The expected actions were not scored.'],
    ['passed-with-gaps', ['P', 'M'], null, '1 of 2 objectives met, 1 partly met.'],
    ['passed-with-gaps', ['P', 'N'], null, '1 of 2 objectives met, 1 not reached.'],
    ['not-judged', ['N'], null, '0 of 1 objective met, 1 not reached.'],
    ['failed', ['P', 'U', null], FULL, '1 of 3 objectives met, 1 not met, 1 not rated.'],
    [
      'failed',
      ['P'],
      { points: 25, scored: 4 },
      '1 of 1 objective met. The expected actions scored 25 of 40 points (30 required to pass).',
    ],
    [
      'failed',
      [],
      { points: 0, scored: 2 },
      'The expected actions scored 0 of 40 points (30 required to pass); 2 actions were not scored.',
    ],
    [
      'not-judged',
      [null, null],
      FULL,
      'The objectives were not rated. The expected actions scored 40 of 40 points (30 required to pass).',
    ],
    ['not-judged', ['P', null], null, '1 of 2 objectives met, 1 not rated.'],
    ['not-judged', [], { points: 0, scored: 0 }, 'The expected actions were not scored.'],
    [
      'not-judged',
      ['P'],
      { points: 0, scored: 1 },
      '1 of 1 objective met. The scored actions earned 0 of 10 points (8 required to pass); 3 actions were not scored.',
    ],
    [
      'passed',
      ['P'],
      { points: 10, scored: 1 },
      '1 of 1 objective met. The scored actions earned 10 of 10 points (8 required to pass); 3 actions were not scored.',
    ],
    ['held', [], null, 'The exercise had no objectives or scored actions.'],
  ])('is %s with the ratings %j and %j', (outcome, ratings, given, summary) => {
    expect(judgeExercise(exercise(ratings, given), false)).toEqual({ outcome, summary });
  });

  it.each<[string, Rating[], JudgedExercise['injects'][number]['state'][], string]>([
    ['not-judged', ['P'], ['to-come', 'withdrawn'], 'No inject was played. 1 of 1 objective met.'],
    ['not-judged', ['M'], [], 'No inject was played. 0 of 1 objective met, 1 partly met.'],
    ['not-judged', [], ['to-come'], 'No inject was played.'],
    ['failed', ['U'], ['to-come'], 'No inject was played. 0 of 1 objective met, 1 not met.'],
    ['held', [], [], 'The exercise had no objectives or scored actions.'],
    ['passed', ['P'], ['fired', 'to-come', 'withdrawn'], '1 of 1 objective met. 1 of 3 injects played.'],
  ])('is %s with the ratings %j and the injects %j', (outcome, ratings, states, summary) => {
    const injects = states.map((state) => ({ state }));
    expect(judgeExercise({ ...exercise(ratings, null), injects }, false)).toEqual({ outcome, summary });
  });

  it('is unset before the end, after an abort, or after a real emergency', () => {
    const best = exercise(['P'], FULL);
    expect(judgeExercise({ ...best, clock: { state: 'running' }, ended: null }, false).outcome).toBe('unfinished');
    expect(judgeExercise({ ...best, ended: null }, true).outcome).toBe('stopped');
    expect(judgeExercise({ ...best, ended: { why: 'real-emergency' } }, true).summary).toContain('real emergency');
  });
});
