/** A set of numbers that stand for the entries of a snapshot. It takes eight bytes for each. */
export class DigestSet {
  readonly sorted: Float64Array;

  /** Sorts the array in place. */
  constructor(digests: Float64Array) {
    this.sorted = digests.sort();
  }

  /** Returns the first index of a repeated digest, or -1. */
  indexOf(digest: number): number {
    let low = 0;
    let high = this.sorted.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.sorted[middle] ?? 0) < digest) low = middle + 1;
      else high = middle;
    }
    return this.sorted[low] === digest ? low : -1;
  }

  has(digest: number): boolean {
    return this.indexOf(digest) >= 0;
  }
}
