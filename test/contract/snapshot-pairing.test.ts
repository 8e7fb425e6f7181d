import { expect, it } from 'vitest';
import { pairSnapshots } from '../../electron/contract/snapshot-pairing.ts';
import { DAY_MS, iso } from '../../electron/contract/wording.ts';

const inDays = (days: number): number => Date.now() + days * DAY_MS;
const snapshot = (id: string, days: number) => {
  const at = iso(inDays(days));
  return { id, taken_at: at, confirmed_at: at, fits: [] };
};

it.each([
  ['a recent backup', -1, ['misdated', 'old']],
  ['an old backup', -9, ['old', 'misdated']],
  ['a backup that shows this clock to be behind', 20, ['old', 'misdated']],
])('pairs %s while the latest snapshot is dated next year', (_, days, expected) => {
  const snapshots = [snapshot('old', -10), snapshot('misdated', 365)];
  expect(pairSnapshots(snapshots, inDays(days)).map(({ id }) => id)).toEqual(expected);
});
