/** The listed entries that a pass must yield. They can be millions, so only digests of their names are kept. */
import { randomInt } from 'node:crypto';
import type { PassedEntry } from '../core/file-pass.ts';
import { DigestSet } from './digest-set.ts';
import { NotStreamable } from './entry-tree.ts';

type Expected = Pick<PassedEntry, 'name' | 'size'>;

export class ExpectedEntries {
  /** Names that share a digest in one test do not in the next. */
  readonly #seeds = { low: randomInt(2 ** 31), high: randomInt(2 ** 31) };
  readonly #names: DigestSet;
  /** The digest of each name, plus its size. */
  readonly #sizes: DigestSet;
  /** By the index in `#names`. */
  readonly #isReceived: Uint8Array;

  /** @param most An upper bound for their number. Memory that is never written costs nothing. */
  constructor(entries: Iterable<Expected>, most: number) {
    const names = new Float64Array(most);
    const sizes = new Float64Array(most);
    let count = 0;
    for (const { name, size } of entries) {
      const digest = this.#digestOf(name);
      names[count] = digest;
      sizes[count] = digest + size;
      count += 1;
    }
    this.#names = new DigestSet(names.subarray(0, count));
    this.#sizes = new DigestSet(sizes.subarray(0, count));
    this.#isReceived = new Uint8Array(count);
  }

  get isEmpty(): boolean {
    return this.#isReceived.length === 0;
  }

  has(name: string): boolean {
    return this.#names.has(this.#digestOf(name));
  }

  /**
   * Returns false for a further entry.
   * @throws NotStreamable if a file has another size than in the listing
   */
  receive(name: string, { type, size }: Pick<PassedEntry, 'type' | 'size'>): boolean {
    const digest = this.#digestOf(name);
    const index = this.#names.indexOf(digest);
    if (index < 0) return false;
    if (type === 'file' && !this.#sizes.has(digest + size))
      throw new NotStreamable('The program did not output the file that it has listed.');
    this.#isReceived[index] = 1;
    return true;
  }

  /** @throws NotStreamable */
  requireAll(): void {
    const isMissing = (digest: number, index: number, all: Float64Array): boolean =>
      this.#isReceived[index] === 0 && digest !== all[index - 1];
    if (this.#names.sorted.some(isMissing))
      throw new NotStreamable('The program did not output the files that it has listed.');
  }

  /** It has 52 bits, so that the sum with a size is exact. SHA-256 would take ten times as long. */
  #digestOf(name: string): number {
    let { low, high } = this.#seeds;
    for (let at = 0; at < name.length; at += 1) {
      const code = name.charCodeAt(at);
      low = Math.imul(low ^ code, 0x9e3779b1);
      low ^= low >>> 15;
      high = Math.imul(high ^ code, 0x85ebca6b);
      high ^= high >>> 13;
    }
    return (high >>> 12) * 2 ** 32 + (low >>> 0);
  }
}
