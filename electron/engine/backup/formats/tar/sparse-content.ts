/** Puts the stored bytes of a sparse member at their places. Source: GNU tar manual, "Storing Sparse Files". */
import type { ContentSink } from '../../core/file-pass.ts';
import { TarFault } from './tar-fault.ts';

const BLOCK = 512;
const MOST_MAP_BYTES = 64 * 1024 * 1024;

/** @param map offset and length of each stored piece, in turn; null where it stands before the content, as lines of text */
export function placeSparseContent(
  map: readonly number[] | null,
  size: number,
  sink: ContentSink,
): (chunk: Buffer) => void {
  const leading = new LeadingMap();
  let [pieces, index, done, end] = [map, 0, 0, 0];
  return (chunk) => {
    let rest = chunk;
    if (pieces === null) [pieces, rest] = leading.take(chunk);
    while (pieces !== null && rest.length > 0) {
      const [offset = Number.NaN, length = Number.NaN] = pieces.slice(index, index + 2);
      if (![offset, length].every(Number.isInteger) || offset < end || length < 0 || offset + length > size)
        throw wrongMap();
      const taken = rest.subarray(0, length - done);
      sink(taken, offset + done);
      rest = rest.subarray(taken.length);
      done += taken.length;
      if (done >= length) [index, done, end] = [index + 2, 0, offset + length];
    }
  };
}

const wrongMap = (): TarFault => new TarFault('the map of a sparse file does not fit its content');

/** The number of pieces, then their offsets and lengths, filled up to a whole block. */
class LeadingMap {
  readonly #numbers: number[] = [];
  #line = '';
  #bytes = 0;

  /** @returns the map once it is whole, and what follows it in the chunk */
  take(chunk: Buffer): [number[] | null, Buffer] {
    for (const [at, byte] of chunk.entries()) {
      if (this.#isWhole && this.#bytes % BLOCK === 0) return [this.#numbers.slice(1), chunk.subarray(at)];
      if (++this.#bytes > MOST_MAP_BYTES) throw wrongMap();
      if (this.#isWhole) continue;
      if (byte === 0x0a) this.#numbers.push(Number(this.#line));
      this.#line = byte === 0x0a ? '' : this.#line + String.fromCharCode(byte);
    }
    return [null, chunk];
  }

  get #isWhole(): boolean {
    return this.#numbers.length === 1 + 2 * (this.#numbers[0] ?? Number.NaN);
  }
}
