/**
 * Consistency check (L2): finds the shares that are not on the same polynomial of degree t − 1 as the rest, without
 * reconstructing the key. This is equivalent to comparing all t-subsets. It is stronger than comparing their keys,
 * because two subsets with a bad share can yield the same wrong key. The n shares form a codeword of a generalised
 * Reed–Solomon code in which a bad share is an error. The check needs only the n − t syndromes per symbol, which are
 * independent of the secret.
 *
 * Berlekamp–Massey uniquely locates up to ⌊(n − t) / 2⌋ bad shares. Beyond that, a bounded search tries excluding
 * subsets of shares. If there is a unique smallest subset, it is reported as likely rather than certain.
 */
import type { FiniteField } from './field.ts';
import { evaluatePolynomial, polynomialWithRoots } from './polynomial.ts';
import { type ShareComparison, inconclusiveComparison } from './share.ts';
import { pluralize } from '../../../contract/wording.ts';

/** Maximum number of subsets to try, which takes a second or two. */
const MAX_TRIES = 20_000;

/** @param columns the share values for each symbol of the secret, in the order of `points`, which must be distinct */
export function compareShares<T>(
  field: FiniteField<T>,
  points: readonly T[],
  columns: readonly (readonly T[])[],
  threshold: number,
): ShareComparison {
  const spare = points.length - threshold;
  if (spare <= 0)
    return inconclusiveComparison(`${pluralize(points.length, 'share is', 'shares are')} not enough for a cross-check`);
  const broken = syndromesOf(field, points, columns, spare).filter(
    (syndromes) => !syndromes.every((one) => field.isZero(one)),
  );
  if (broken.length === 0)
    return {
      state: 'agree',
      bad: [],
      certain: true,
      detail: `all ${points.length} shares are consistent: any ${threshold} of them reconstruct the same key`,
    };
  if (spare === 1)
    return disagree([], true, 'the shares are inconsistent; one more share is required to identify the bad one');
  const found = locateAll(field, points, broken) ?? leaveOut(field, points, broken);
  if (found === null || found.length > spare)
    return disagree([], true, 'the shares are inconsistent, and too many are bad to identify which ones');
  const certain = found.length <= Math.floor(spare / 2);
  return disagree(
    found,
    certain,
    `${found.length === 1 ? '1 share is' : `${found.length} shares are`} inconsistent with the others${certain ? '' : ' (likely but not certain, because many shares are bad)'}`,
  );
}

const disagree = (bad: number[], certain: boolean, detail: string): ShareComparison => ({
  state: 'disagree',
  bad,
  certain,
  detail,
});

/**
 * Infers the threshold from the shares. Returns null if it cannot be inferred, which means that it is at least the
 * number of shares given. Random shares yield too low a value with a probability of 1 in 256^length, where length is
 * the size of the secret.
 */
export function inferThreshold<T>(
  field: FiniteField<T>,
  points: readonly T[],
  columns: readonly (readonly T[])[],
): number | null {
  const all = syndromesOf(field, points, columns, points.length - 1);
  const leading = Math.min(
    ...all
      .map((syndromes) => syndromes.findIndex((one) => !field.isZero(one)))
      .map((at) => (at < 0 ? points.length - 1 : at)),
  );
  return leading > 0 && Number.isFinite(leading) ? points.length - leading : null;
}

/**
 * Computes ∑ vᵢ·yᵢ·xᵢʲ for j < count in each column, with vᵢ = 1 / ∏ (xᵢ − xⱼ). All syndromes are zero if the values
 * are on a polynomial of degree below n − count.
 */
function syndromesOf<T>(
  field: FiniteField<T>,
  points: readonly T[],
  columns: readonly (readonly T[])[],
  count: number,
): T[][] {
  const multipliers = points.map((point, at) =>
    field.inv(
      points.reduce(
        (below, other, place) => (place === at ? below : field.mul(below, field.add(point, other))),
        field.one,
      ),
    ),
  );
  return columns.map((column) => {
    let terms = column.map((value, at) => field.mul(value, multipliers[at] ?? field.zero));
    return Array.from({ length: count }, () => {
      const total = terms.reduce((left, right) => field.add(left, right), field.zero);
      terms = terms.map((term, at) => field.mul(term, points[at] ?? field.zero));
      return total;
    });
  });
}

/** Returns the positions with an error in any column, or null if a column has too many errors to locate. */
function locateAll<T>(
  field: FiniteField<T>,
  points: readonly T[],
  columns: readonly (readonly T[])[],
): number[] | null {
  const bad = new Set<number>();
  for (const syndromes of columns) {
    const locator = shortestRecurrence(field, syndromes);
    const roots = points.flatMap((point, at) => (field.isZero(evaluatePolynomial(field, locator, point)) ? [at] : []));
    if (2 * roots.length > syndromes.length || roots.length !== locator.length - 1) return null;
    for (const root of roots) bad.add(root);
  }
  return [...bad].sort((a, b) => a - b);
}

/**
 * Berlekamp–Massey: finds the monic Λ of least degree with ∑ Λₘ·S₍ⱼ₊ₘ₎ = 0 for every j in the sequence. Its roots are
 * the error locations.
 */
function shortestRecurrence<T>(field: FiniteField<T>, sequence: readonly T[]): T[] {
  let current: T[] = [field.one];
  let previous: T[] = [field.one];
  let length = 0;
  let gap = 1;
  let lastDiscrepancy = field.one;
  sequence.forEach((_, at) => {
    const discrepancy = current
      .slice(0, length + 1)
      .reduce((total, term, back) => field.add(total, field.mul(term, sequence[at - back] ?? field.zero)), field.zero);
    if (field.isZero(discrepancy)) {
      gap++;
      return;
    }
    const factor = field.mul(discrepancy, field.inv(lastDiscrepancy));
    const shifted = [...new Array<T>(gap).fill(field.zero), ...previous.map((term) => field.mul(term, factor))];
    const next = Array.from({ length: Math.max(current.length, shifted.length) }, (__, place) =>
      field.add(current[place] ?? field.zero, shifted[place] ?? field.zero),
    );
    if (2 * length <= at) {
      previous = current;
      length = at + 1 - length;
      lastDiscrepancy = discrepancy;
      gap = 1;
    } else {
      gap++;
    }
    current = next;
  });
  return Array.from({ length: length + 1 }, (_, at) => current[length - at] ?? field.zero);
}

/**
 * Returns the unique smallest set of positions whose removal makes all columns consistent, or null. More than t shares
 * always remain.
 */
function leaveOut<T>(field: FiniteField<T>, points: readonly T[], columns: readonly (readonly T[])[]): number[] | null {
  let tries = 0;
  const spare = columns[0]?.length ?? 0;
  for (let out = 1; out < spare; out++) {
    const fitting: number[][] = [];
    for (const left of combinations(points.length, out)) {
      if (++tries > MAX_TRIES) return null;
      const locator = polynomialWithRoots(
        field,
        left.map((at) => points[at] ?? field.zero),
      );
      if (columns.every((syndromes) => explains(field, locator, syndromes))) fitting.push(left);
      if (fitting.length > 1) return null;
    }
    if (fitting[0] !== undefined) return fitting[0];
  }
  return null;
}

/**
 * Returns true if and only if all errors are at the locator's roots. Applying the locator yields the syndromes of the
 * code without those points.
 */
function explains<T>(field: FiniteField<T>, locator: readonly T[], syndromes: readonly T[]): boolean {
  return syndromes
    .slice(0, syndromes.length - locator.length + 1)
    .every((_, row) =>
      field.isZero(
        locator.reduce(
          (total, term, at) => field.add(total, field.mul(term, syndromes[row + at] ?? field.zero)),
          field.zero,
        ),
      ),
    );
}

/** Yields every combination of `count` indexes from 0…n−1. */
export function* combinations(n: number, count: number, from = 0): Generator<number[]> {
  if (count === 0) {
    yield [];
    return;
  }
  for (let first = from; first <= n - count; first++) {
    for (const rest of combinations(n, count - 1, first + 1)) yield [first, ...rest];
  }
}
