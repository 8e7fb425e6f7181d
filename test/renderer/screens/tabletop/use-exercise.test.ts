import { describe, expect, it } from 'vitest';
import { ExerciseView, InjectView } from '../../../../electron/contract/tabletop/view.ts';
import { exerciseNow } from '../../../../renderer/src/use-now.ts';
import { describeInjectEffect } from '../../../../renderer/src/screens/tabletop/texts.ts';
import {
  manualInjects,
  injectsByNumberKey,
  latestInject,
  nextInject,
  timedInjects,
} from '../../../../renderer/src/screens/tabletop/use-exercise.ts';

const MIN = 60_000;
const inject = (id: string, more: Partial<InjectView> = {}): InjectView =>
  InjectView.parse({
    id,
    title: `The ${id}`,
    see: null,
    text: null,
    for: [],
    questions: [],
    hints: [],
    note: null,
    after: null,
    stock: null,
    state: 'to-come',
    due_ms: null,
    planned_ms: null,
    fired: null,
    withdrawn: null,
    outcome: null,
    affects: [],
    dead: [],
    absent: [],
    expectations: [],
    points: 0,
    possible: 0,
    ...more,
  });
const fired = (h_ms: number, order: number, timed = true): InjectView['fired'] => ({
  h_ms,
  at: 'x',
  by: 'schedule',
  timed,
  order,
  early_ms: null,
});
const expected = (verdict: 'met' | null): InjectView['expectations'][number] => ({
  action: 'Call',
  within_s: null,
  score: 10,
  due_ms: null,
  verdict,
  late: false,
  seen_ms: null,
  points: verdict === null ? 0 : 10,
  note: null,
  by: null,
});
const exercise = (...injects: InjectView[]): ExerciseView =>
  ExerciseView.parse({
    plan: { title: 'x' },
    scenario: '',
    is_planned: true,
    clock: { h_ms: 0, at: 'x', speed: 0, state: 'held', started_at: null },
    changes: [],
    end_ms: null,
    in_debrief: false,
    target_ms: null,
    forecast_ms: null,
    injects,
    people: [],
    notes: [],
    objectives: [],
    score: { points: 0, judged: 0, come: 0, possible: 0, pass: 0, open: 0, passed: null },
    steps: [],
    alive: [],
    ended: null,
  });

describe('the exercise clock between views', () => {
  it.each([
    [0, 5 * MIN],
    [1000, 6 * MIN],
    [4000, 9 * MIN],
  ])('advances at %i thousandths of real speed', (speed, shown) => {
    expect(exerciseNow({ h_ms: 5 * MIN, speed }, 1_000_000, 1_000_000 + MIN)).toBe(shown);
    expect(exerciseNow({ h_ms: 5 * MIN, speed }, 1_000_000, 999_000)).toBe(5 * MIN); // The renderer's clock was set back.
  });
});

describe('the list of injects', () => {
  const late = inject('late', { due_ms: 70 * MIN });
  const soon = inject('soon', { due_ms: 45 * MIN });
  const past = inject('past', { due_ms: 12 * MIN, state: 'fired', fired: fired(12 * MIN, 2) });
  const hand = inject('hand');
  const gone = inject('gone', { state: 'withdrawn', withdrawn: { h_ms: 0, at: 'x', by: 'x', reason: 'Too much' } });
  const all = exercise(late, hand, soon, past, gone);

  it('lists timed injects in order, and the rest as manual', () => {
    expect(timedInjects(all).map(({ id }) => id)).toEqual(['past', 'soon', 'late']);
    expect(manualInjects(all).map(({ id }) => id)).toEqual(['hand', 'gone']);
    expect(nextInject(all)?.id).toBe('soon');
    expect(nextInject(exercise(gone, hand, past))?.id).toBe('hand');
    expect(nextInject({ ...all, in_debrief: true })).toBeUndefined();
  });
  it('assigns number keys to at most nine injects that can still be fired manually', () => {
    expect(injectsByNumberKey(all).map((one) => one.inject.id)).toEqual(['hand']);
    expect(injectsByNumberKey(exercise(...Array.from({ length: 12 }, (_, index) => inject(`i${index}`))))).toHaveLength(
      9,
    );
  });
  it('keeps each number when an inject before it is announced, withdrawn or given a time', () => {
    const announced = inject('first', { state: 'fired', fired: fired(MIN, 1, false) });
    for (const first of [announced, gone, inject('moved', { due_ms: MIN })])
      expect(injectsByNumberKey(exercise(first, hand))).toEqual([{ key: '2', inject: hand }]);
  });
  it('identifies the last fired inject', () => {
    expect(latestInject(exercise(past, inject('other', { state: 'fired', fired: fired(5 * MIN, 3, false) })))?.id).toBe(
      'other',
    );
    expect(latestInject(exercise(gone))).toBeUndefined();
  });
  it.each([
    [gone, 'withdrawn: Too much'],
    [
      inject('a', {
        outcome: 'fail',
        affects: [
          { id: 'x', title: 'The key', over: false },
          { id: 'y', title: 'Y', over: false },
        ],
      }),
      'makes “The key” and 1 more fail',
    ],
    [inject('b', { dead: ['dns'], absent: ['vp'] }), 'dns down; vp unavailable'],
    [inject('c', { possible: 5 }), ''],
    [inject('d', { for: ['IT', 'legal'] }), 'for IT, legal'],
    [hand, ''],
    [
      inject('e', {
        state: 'fired',
        points: 10,
        possible: 20,
        expectations: [expected('met'), expected(null)],
      }),
      '1 of 1 met, 1 not scored',
    ],
  ])("summarises an inject's effect in one line", (one, words) => {
    expect(describeInjectEffect(one)).toBe(words);
  });
});
