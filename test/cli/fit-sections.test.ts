import { expect, it } from 'vitest';
import { fitSections } from '../../electron/cli/recover/brief-result.ts';

const lines = (name: string, count: number): string[] => Array.from({ length: count }, (_, index) => `${name}${index}`);

it('changes nothing that fits', () => {
  expect(fitSections([lines('a', 2), [], lines('b', 1)], 3, 'rest')).toEqual(['a0', 'a1', 'b0']);
});

it('shortens only the longest sections, and says what is left out', () => {
  expect(fitSections([lines('a', 30), lines('b', 2), lines('c', 9)], 9, 'rest')).toEqual([
    ...lines('a', 2),
    '  … and 28 more lines',
    ...lines('b', 2),
    ...lines('c', 2),
    '  … and 7 more lines',
    'rest',
  ]);
});
