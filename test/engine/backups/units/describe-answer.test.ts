import { expect, it } from 'vitest';
import { describeAnswer } from '../../../../electron/engine/restore/open/describe-answer.ts';

it.each([
  ['SELECT count(*) FROM staff', '7', true],
  ['select COUNT(DISTINCT lower(name)) AS n\nfrom staff;', '7', true],
  ['count data/**', '7', true],
  ['SELECT salary FROM staff WHERE id = (SELECT count(*) FROM staff)', '7', false],
  ['SELECT count(*) * max(salary) FROM staff', '7', false],
  ['SELECT born FROM staff', '1980-02-03', false],
  ['read pin', '1234', false],
])('%s: %s is shown: %s', (query, answer, isShown) => {
  expect(describeAnswer({ query }, answer, true)).toBe(isShown ? answer : 'the expected value');
});

it('shows only a time as an age', () => {
  const age = { query: 'SELECT max(at) FROM orders', max_age: '1d' };
  expect(describeAnswer(age, '2020-02-03', false)).toBe('2020-02-03');
  expect(describeAnswer(age, '91000', false)).toBe('a different value');
});
