/** Polynomial arithmetic over a finite field. Coefficients start with the constant term. */
import type { FiniteField } from './field.ts';

export function evaluatePolynomial<T>(field: FiniteField<T>, terms: readonly T[], x: T): T {
  return terms.reduceRight((value, term) => field.add(field.mul(value, x), term), field.zero);
}

/** Returns ∏ (z − root). */
export function polynomialWithRoots<T>(field: FiniteField<T>, roots: readonly T[]): T[] {
  return roots.reduce<T[]>(
    (terms, root) =>
      [...terms, field.zero].map((_, at) =>
        field.add(terms[at - 1] ?? field.zero, field.mul(terms[at] ?? field.zero, root)),
      ),
    [field.one],
  );
}

/** Returns the Lagrange basis weights for interpolating at `target`. The points must be distinct. */
export function lagrangeWeights<T>(field: FiniteField<T>, points: readonly T[], target: T): T[] {
  return points.map((point, at) => {
    let above = field.one;
    let below = field.one;
    points.forEach((other, place) => {
      if (place === at) return;
      above = field.mul(above, field.add(target, other));
      below = field.mul(below, field.add(point, other));
    });
    return field.mul(above, field.inv(below));
  });
}

export function weightedSum<T>(field: FiniteField<T>, factors: readonly T[], values: readonly T[]): T {
  return factors.reduce(
    (total, factor, at) => field.add(total, field.mul(factor, values[at] ?? field.zero)),
    field.zero,
  );
}
