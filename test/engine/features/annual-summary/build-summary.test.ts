import { expect, it } from 'vitest';
import { buildAnnualSummary } from '../../../../electron/engine/features/annual-summary/build-summary.ts';
import { smallRunbook } from '../../../support/run-view.ts';

const yearWith = (added: string | null) =>
  buildAnnualSummary([], [smallRunbook()], { from: '2026-01-01', to: '2026-12-31' }, [], () => added);

it.each([
  ['2026-12-20', []],
  ['2026-06-01', ['2026-06-01 and 2026-12-31']],
  ['2024-02-01', ['2026-01-01 and 2026-12-31']],
  [null, ['2026-01-01 and 2026-12-31']],
])('counts the missed quarterly exercises of a runbook that was added on %s', (added, spans) => {
  const missed = yearWith(added).gaps.flatMap(({ text }) => /(?<=between ).*(?=\.)/u.exec(text)?.[0] ?? []);
  expect(missed).toEqual(spans);
});

it('leaves out a system that was added after the period', () => {
  expect(yearWith('2027-01-02').systems).toEqual([]);
});
