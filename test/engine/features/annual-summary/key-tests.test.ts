import { expect, it } from 'vitest';
import {
  type KeyVerification,
  listKeyTests,
} from '../../../../electron/engine/features/annual-summary/recorded-tests.ts';

/** @param shares The numbers of the shares that were checked. A negative one did not match. */
function verified(minute: number, shares: number[], key = 'shop'): KeyVerification {
  const ok = shares.every((x) => x > 0);
  return {
    id: `v${minute}`,
    key,
    version: 1,
    ok,
    result: ok ? 'Matches' : 'No match',
    isSigned: false,
    people: ['Kim Lee'],
    at: new Date(Date.UTC(2026, 2, 1, 23, 50 + minute)).toISOString(),
    shares: shares.map((x) => ({ x: Math.abs(x), result: x > 0 ? 'match' : 'no-match' })),
  };
}

it('counts a read-back of five sheets as one test, also across midnight', () => {
  const sheets = [1, 2, 3, 4, 5].map((x) => verified(5 * x, [x]));
  expect(listKeyTests([...sheets, verified(30, [1, 2, 3, 4, 5])])).toMatchObject([
    {
      result: 'passed',
      by: 'Kim Lee',
      reference: 'verification v30',
      detail: 'Matches. This session had 6 verifications.',
    },
  ]);
});

it('counts another key and a later session separately', () => {
  const tests = listKeyTests([verified(0, [1, 2]), verified(1, [1, 2], 'wiki'), verified(90, [1, 2])]);
  expect(tests.map(({ subject }) => subject)).toEqual(['shop', 'wiki', 'shop']);
});

it.each([
  ['fails if only the other sheets pass', [1, 3], 'failed'],
  ['passes if the same sheet matches later', [1, 2], 'passed'],
])('a session with a bad sheet %s', (_, later, result) => {
  expect(listKeyTests([verified(0, [-2]), verified(1, later)])).toMatchObject([
    { result, detail: expect.stringContaining('of which 1 failed') },
  ]);
});

it('counts a signed ceremony by itself, so that a later pass does not hide its failure', () => {
  const failed = { ...verified(1, [1, -2]), isSigned: true };
  expect(listKeyTests([verified(0, [1]), failed, verified(2, [1, 2])])).toMatchObject([
    { result: 'passed', reference: 'verification v2' },
    { result: 'failed', reference: 'verification v1', is_ceremony: true },
  ]);
});
