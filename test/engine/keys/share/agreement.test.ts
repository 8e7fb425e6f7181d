import { randomBytes, randomInt } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { combinations, compareShares, inferThreshold } from '../../../../electron/engine/keys/share/agreement.ts';
import { type FiniteField, binaryField, BYTE_FIELD } from '../../../../electron/engine/keys/share/field.ts';
import { pentanomial } from '../../../../electron/engine/keys/share/ssss.ts';
import { evaluatePolynomial, weightedSum, lagrangeWeights } from '../../../../electron/engine/keys/share/polynomial.ts';

interface Word {
  points: number[];
  columns: number[][];
}

/** Splits a random secret into shares. */
function splitting(n: number, t: number, length: number, firstPoint = 1): Word {
  const points = Array.from({ length: n }, (_, at) => at + firstPoint);
  const polynomials = Array.from({ length }, () => [...randomBytes(t)]);
  return {
    points,
    columns: polynomials.map((terms) => points.map((point) => evaluatePolynomial(BYTE_FIELD, terms, point))),
  };
}

/** Changes every column of the given shares. */
function damage(word: Word, bad: readonly number[]): Word {
  return {
    points: word.points,
    columns: word.columns.map((column) =>
      column.map((value, at) => (bad.includes(at) ? value ^ randomInt(1, 256) : value)),
    ),
  };
}

/**
 * Reference implementation that follows the specification literally: it compares all t-subsets, and shares outside the
 * largest consistent group are bad.
 * Comparing only the keys is not enough. Two subsets that contain the same bad share can produce the same wrong key if
 * they weight that share equally, so the polynomials are also compared at other points.
 */
function bySubsets(word: Word, t: number): number[] | null {
  const keys = new Map<string, Set<number>>();
  for (const subset of combinations(word.points.length, t)) {
    const key = [0, 201, 202, 203]
      .map((place) => {
        const factors = lagrangeWeights(
          BYTE_FIELD,
          subset.map((at) => word.points[at] ?? 0),
          place,
        );
        return word.columns
          .map((column) =>
            weightedSum(
              BYTE_FIELD,
              factors,
              subset.map((at) => column[at] ?? 0),
            ),
          )
          .join();
      })
      .join();
    keys.set(key, new Set([...(keys.get(key) ?? []), ...subset]));
  }
  const [first, second] = [...keys.values()].sort((a, b) => b.size - a.size);
  if (first === undefined || first.size <= t || first.size === second?.size) return null;
  return word.points.map((_, at) => at).filter((at) => !first.has(at));
}

describe('shares compared with each other', () => {
  it('identify at least the bad shares that a brute-force subset comparison finds', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 2, max: 4 }),
        fc.integer({ min: 0, max: 4 }),
        fc.integer({ min: 0, max: 4 }),
        (t, spare, count) => {
          const n = t + spare;
          const bad = Array.from({ length: n }, (_, at) => at)
            .sort(() => randomInt(3) - 1)
            .slice(0, Math.min(count, n))
            .sort((a, b) => a - b);
          const word = damage(splitting(n, t, 12), bad);
          const expected = bySubsets(word, t);
          const fit = compareShares(BYTE_FIELD, word.points, word.columns, t);
          if (spare === 0) return fit.state === 'cannot-tell';
          if (bad.length === 0) return fit.state === 'agree';
          if (spare === 1) return fit.state === 'disagree' && fit.bad.length === 0;
          return fit.state === 'disagree' && (expected === null || fit.bad.join() === expected.join());
        },
      ),
      { numRuns: 300 },
    );
  });

  it('identify one bad share among t + 2, at any position and with any content', () => {
    for (let at = 0; at < 7; at++) {
      const fit = compareShares(BYTE_FIELD, ...args(damage(splitting(7, 5, 32), [at])), 5);
      expect(fit).toMatchObject({ state: 'disagree', bad: [at], certain: true });
    }
  });

  it('detect a mismatch among t + 1, but cannot identify the bad share', () => {
    expect(compareShares(BYTE_FIELD, ...args(damage(splitting(6, 5, 32), [2])), 5)).toMatchObject({
      state: 'disagree',
      bad: [],
    });
  });

  it('are inconclusive at or below the threshold', () => {
    expect(compareShares(BYTE_FIELD, ...args(damage(splitting(5, 5, 32), [2])), 5).state).toBe('cannot-tell');
    expect(compareShares(BYTE_FIELD, ...args(splitting(3, 5, 32)), 5).state).toBe('cannot-tell');
  });

  it('report bad shares as likely, not certain, if they exceed half of the spare ones', () => {
    expect(compareShares(BYTE_FIELD, ...args(damage(splitting(10, 5, 32), [0, 4])), 5)).toMatchObject({
      bad: [0, 4],
      certain: true,
    });
    expect(compareShares(BYTE_FIELD, ...args(damage(splitting(10, 5, 32), [0, 4, 7, 9])), 5)).toMatchObject({
      bad: [0, 4, 7, 9],
      certain: false,
    });
    expect(compareShares(BYTE_FIELD, ...args(damage(splitting(10, 5, 32), [0, 4, 5, 7, 9])), 5)).toMatchObject({
      state: 'disagree',
      bad: [],
    });
  });

  it('are all identified if each is corrupt at a different offset', () => {
    const word = splitting(7, 5, 32);
    const columns = word.columns.map((column, place) =>
      column.map((value, at) => ((place === 3 && at === 1) || (place === 9 && at === 5) ? value ^ 1 : value)),
    );
    expect(compareShares(BYTE_FIELD, word.points, columns, 5)).toMatchObject({ bad: [1, 5], certain: false });
  });

  it('support index 0, where SLIP-39 starts counting', () => {
    for (let at = 0; at < 5; at++)
      expect(compareShares(BYTE_FIELD, ...args(damage(splitting(5, 3, 16, 0), [at])), 3)).toMatchObject({ bad: [at] });
  });

  it('support a set of 255', () => {
    const word = damage(splitting(255, 100, 32), [3, 77, 254]);
    expect(compareShares(BYTE_FIELD, word.points, word.columns, 100)).toMatchObject({
      bad: [3, 77, 254],
      certain: true,
    });
  });

  it('support a 1024-bit field', () => {
    const field = binaryField(1024, pentanomial(1024));
    const random = (): bigint => BigInt(`0x${randomBytes(128).toString('hex')}`);
    const terms = Array.from({ length: 5 }, random);
    const points = Array.from({ length: 10 }, (_, at) => BigInt(at + 1));
    const values = points.map((point) => evaluatePolynomial(field, terms, point));
    expect(compareShares(field, points, [values], 5).state).toBe('agree');
    for (const bad of [[2], [0, 9], [1, 2, 3, 4]]) {
      expect(
        compareShares(field, points, [values.map((value, at) => (bad.includes(at) ? value ^ random() : value))], 5),
      ).toMatchObject({ bad, certain: bad.length < 3 });
    }
  });

  it('reveal the threshold if there are extra shares', () => {
    for (const t of [2, 3, 5, 8]) {
      expect(inferThreshold(BYTE_FIELD, ...args(splitting(9, t, 16)))).toBe(t);
      expect(inferThreshold(BYTE_FIELD, ...args(splitting(t, t, 16)))).toBeNull();
      expect(inferThreshold(BYTE_FIELD, ...args(damage(splitting(9, t, 16), [4])))).toBeNull();
    }
  });
});

const args = (word: Word): [number[], number[][]] => [word.points, word.columns];

describe('a finite field', () => {
  const laws = async <T>(field: FiniteField<T>, element: fc.Arbitrary<T>): Promise<void> => {
    await fc.assert(
      fc.property(element, element, element, (a, b, c) => {
        expect(field.mul(a, field.mul(b, c))).toEqual(field.mul(field.mul(a, b), c));
        expect(field.mul(a, field.add(b, c))).toEqual(field.add(field.mul(a, b), field.mul(a, c)));
        if (!field.isZero(a)) expect(field.mul(a, field.inv(a))).toEqual(field.one);
      }),
    );
  };

  it('of bytes has products and inverses', () => laws(BYTE_FIELD, fc.integer({ min: 0, max: 255 })));

  it.each([8, 64, 128, 1024])('of %i bits has products and inverses', async (degree) => {
    await laws(binaryField(degree, pentanomial(degree)), fc.bigInt({ min: 0n, max: (1n << BigInt(degree)) - 1n }));
  });
});
