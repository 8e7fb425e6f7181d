import { expect, it } from 'vitest';
import { compareCodeUnits } from '../../electron/contract/compare-code-units.ts';

it('sorts strings by code unit, regardless of locale', () => {
  expect(['z', 'ä', 'B', 'a', '2026-10-01', '2026-09-30', 'a'].sort(compareCodeUnits)).toEqual([
    '2026-09-30',
    '2026-10-01',
    'B',
    'a',
    'a',
    'z',
    'ä',
  ]);
});
