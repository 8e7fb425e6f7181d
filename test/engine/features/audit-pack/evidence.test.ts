import { expect, it } from 'vitest';
import { DAY_MS } from '../../../../electron/contract/wording.ts';
import { selectEvidence, type Evidence } from '../../../../electron/engine/features/audit-pack/evidence.ts';

function nightlyTests(days: number, systems: number): Evidence[] {
  return Array.from({ length: days * systems }, (_, index) => ({
    section: 'restore-tests',
    at: new Date(Date.parse('2026-01-01') + Math.floor(index / systems) * DAY_MS).toISOString(),
    system: `system ${index % systems}`,
    series: `system ${index % systems}`,
    title: `Test ${index}`,
    result: index === 40 ? 'failed' : 'passed',
    detail: '',
    not_counted: null,
    report: { kind: 'run', id: String(index) },
  }));
}

it('keeps every test of a small period', () => {
  expect(selectEvidence(nightlyTests(100, 2))).toMatchObject({ grouping: 'none', selected: { length: 200 } });
});

it('keeps a failure and a singular test from a year of 30 systems, and accounts for every other test', () => {
  const all = nightlyTests(365, 30);
  delete all[50]?.series;
  const { grouping, selected } = selectEvidence(all);
  expect(grouping).toBe('month');
  expect(selected).toHaveLength(12 * 30 + 2);
  expect(selected.slice(0, 3)).toMatchObject([
    { title: 'Test 40', result: 'failed', earlier: 0 },
    { title: 'Test 50', earlier: 0 },
    { system: 'system 0', at: '2026-01-31T00:00:00.000Z', earlier: 30 },
  ]);
  expect(selected.reduce((sum, { earlier }) => sum + earlier + 1, 0)).toBe(all.length);
});

it('groups by year if months would still be too many', () => {
  expect(selectEvidence(nightlyTests(365, 130))).toMatchObject({ grouping: 'year', selected: { length: 131 } });
});
