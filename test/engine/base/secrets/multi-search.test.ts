import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { MultiPatternSearch, type SearchMatch } from '../../../../electron/engine/base/secrets/multi-search.ts';

const letters = (minLength: number, maxLength: number) =>
  fc.string({ unit: fc.constantFrom('a', 'b', 'c'), minLength, maxLength });

function tryEveryPlace(patterns: readonly string[], text: string, from: number): SearchMatch | null {
  for (let at = from; at < text.length; at += 1) {
    const [longest] = patterns.filter((one) => text.startsWith(one, at)).toSorted((a, b) => b.length - a.length);
    if (longest !== undefined) return { at, length: longest.length, pattern: patterns.indexOf(longest) };
  }
  return null;
}

it('finds the same matches as a brute-force search, at any alignment', async () => {
  const patterns = fc.uniqueArray(letters(4, 16), { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(patterns, letters(0, 30), letters(0, 4), fc.nat(12), fc.nat(6), (wanted, before, after, from, cut) => {
      const text = `${before}${wanted[0]}${after}`;
      const end = Math.max(0, text.length - cut);
      const search = new MultiPatternSearch(wanted.map((one) => ({ bytes: Buffer.from(one), folds: false })));
      expect(search.find(Buffer.from(text), from, end)).toEqual(tryEveryPlace(wanted, text.slice(0, end), from));
    }),
    { numRuns: 2000 },
  );
});
