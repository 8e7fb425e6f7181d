import { expect, it } from 'vitest';
import { isMapped, planIdMap } from '../../../electron/engine/sandbox/id-map.ts';

/** Returns the id's place among those that the host has on the machine. */
function offsetOf(id: number, used: readonly number[]): number | undefined {
  for (const [, first, range] of planIdMap(used)) {
    const [offset = 0, count = 0] = range.split(':').map(Number);
    if (id >= Number(first) && id < Number(first) + count) return offset + id - Number(first);
  }
  return undefined;
}

it('leaves the map alone if production has only low ids', () => {
  expect(planIdMap([0, 33, 1000, 59_000, 65_534])).toEqual([]);
});

it('gives each used id a place of its own, and its neighbours too', () => {
  const used = [0, 1000, 58_123, 65_534, 3_000_000, 3_000_017, 1_587_400_001];
  const offsets = [...used, 3_000_999].map((id) => offsetOf(id, used));
  expect(offsets).toEqual([0, 1000, 58_123, 65_534, 59_000, 59_017, 57_001, 59_999]);
  expect(offsetOf(59_000, used)).toBeUndefined();
});

it('never takes more ids than the host has, or an invalid one', () => {
  const used = [2 ** 32 - 2, ...Array.from({ length: 200 }, (_, index) => 100_000 + index * 5000)];
  const counts = planIdMap(used).map(([, , range]) => Number(range.split(':')[1]));
  expect(counts.reduce((sum, count) => sum + count)).toBe(65_536);
  expect([offsetOf(100_000, used), offsetOf(2 ** 32 - 2, [2 ** 32 - 2])]).toEqual([59_000, undefined]);
});

it('tells which ids a host has', () => {
  const has = (used: number[]) => [1000, 59_000, 3_000_999, 3_001_000].map((id) => isMapped(planIdMap(used), id));
  expect(has([])).toEqual([true, true, false, false]);
  expect(has([3_000_000])).toEqual([true, false, true, false]);
});
