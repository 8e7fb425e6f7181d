import { expect, it } from 'vitest';
import { forecastLongestPath } from '../../../../electron/engine/recovery/run/rules/longest-path.ts';
import { simulatedRun } from '../../../support/paper-run.ts';
import { finish, openLab, step } from '../../../support/run-lab.ts';

const work = (id: string, minutes: number, when = 'true') => ({
  kind: 'manual',
  id,
  confirm: 'x',
  budget: `${minutes}m`,
  when,
});
const decide = (id: string, more = {}) => ({
  kind: 'decide',
  id,
  as: id,
  question: 'Which?',
  options: { a: { label: 'A' }, b: { label: 'B' } },
  ...more,
});

function minutesOf(...blocks: unknown[]): number {
  const { runState } = simulatedRun(blocks);
  return ((forecastLongestPath(runState, runState.createdAt).finish ?? 0) - runState.createdAt.wall) / 60_000;
}

it('counts the longer branch of an open decision, then the chosen one, in the run and the run list', async () => {
  const lab = openLab();
  const { live } = await lab.drive(
    step('way', 'kind: decide\nas: way\nquestion: Which?\noptions: { a: { label: A }, b: { label: B } }') +
      step('short', 'kind: manual\nconfirm: x\nbudget: 1h\nwhen: way == "a"') +
      step('long', 'kind: manual\nconfirm: x\nbudget: 3h\nwhen: way == "b"'),
  );
  const hours = (): number[] =>
    [lab.runs.view(live.id), ...lab.runs.summaries()].map(({ forecast_finish }) =>
      Math.round((Date.parse(forecast_finish ?? '') - Date.now()) / 3_600_000),
    );
  expect(hours()).toEqual([3, 3]);
  expect(lab.runs.view(live.id).steps.filter(({ off_path }) => off_path === true)).toEqual([]);
  await finish(lab, await lab.runs.resume(live.id, { pace: 'auto' }), { decisions: { way: 'a' } });
  expect(hours()).toEqual([1, 1]);
});

it('does not overestimate a branch that contains a second open decision', () => {
  expect(
    minutesOf(
      decide('one'),
      decide('two', { when: 'one == "a"' }),
      work('aa', 20, 'one == "a" && two == "a"'),
      work('ab', 20, 'one == "a" && two == "b"'),
      work('b', 30, 'one == "b"'),
    ),
  ).toBe(30);
});

it('excludes the steps that an option skips', () => {
  const options = { a: { label: 'A' }, b: { label: 'B', goto: 'second' } };
  expect(minutesOf(decide('way', { options }), work('first', 10), work('second', 30, 'way == "b"'))).toBe(30);
});

it('overestimates if there are too many branches to evaluate', () => {
  const blocks = Array.from({ length: 30 }, (_, n) => [
    decide(`d${n}`),
    work(`a${n}`, 2, `d${n} == "a"`),
    work(`b${n}`, 3, `d${n} == "b"`),
  ]);
  expect(minutesOf(...blocks.flat())).toBeGreaterThanOrEqual(90);
});
