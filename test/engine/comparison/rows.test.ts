import { expect, it } from 'vitest';
import { COMPARISON_LIMITS, ComparisonRow, effectOf } from '../../../electron/contract/production-comparison.ts';
import { arrangeRows, type Cells, different, matching } from '../../../electron/engine/comparison/rows.ts';

const cells = (item: string): Cells => ({ part: 'files', item, production: '1 file', found: 'Missing' });
const missing = (name: string): ComparisonRow => different(cells(name), { identity: [name], effect: 'not-ready' });
const many = (row: (name: string) => ComparisonRow, length: number): ComparisonRow[] =>
  Array.from({ length }, (_, index) => row(`folder-${index}`));

it('shows a difference that follows more matches than a comparison can list', () => {
  const rows = arrangeRows([...many((name) => matching(cells(name)), 1_000), missing('originals')]);
  expect(rows).toHaveLength(COMPARISON_LIMITS.rows);
  expect(rows[0]?.item).toBe('originals');
});

it('counts the differences over the limit as one, whose id changes with them', () => {
  const before = arrangeRows(many(missing, 400)).slice(-1);
  const after = arrangeRows(many(missing, 401)).slice(-1);
  expect(effectOf(before ?? [])).toBe('not-ready');
  expect(after?.[0]?.difference?.id).not.toBe(before?.[0]?.difference?.id);
});

it('shortens a long name without splitting a character', () => {
  const row = ComparisonRow.parse(missing('📦'.repeat(2_000)));
  expect(row.item.isWellFormed()).toBe(true);
});
