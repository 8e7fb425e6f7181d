/** Maps the stored data of a sparse member to its file offsets. See "Storing Sparse Files" in the GNU tar manual. */
import type { ContentSink } from '../../core/file-pass.ts';
import { TarFault } from './tar-fault.ts';

const BLOCK = 512;
const MAX_MAP_BYTES = 64 * 1024 * 1024;

/**
 * @param map Alternating offsets and lengths of the stored regions, or null if the map precedes the content as text.
 */
export function placeSparseContent(
  map: readonly number[] | null,
  size: number,
  sink: ContentSink,
): (chunk: Buffer) => void {
  const leading = new LeadingMap();
  let pieces = map;
  let index = 0;
  let done = 0;
  let end = 0;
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
      if (done >= length) {
        index = index + 2;
        done = 0;
        end = offset + length;
      }
    }
  };
}

const wrongMap = (): TarFault => new TarFault('the map of a sparse file does not match its content');

/** Parses the region count followed by the offsets and lengths, padded to a full block. */
class LeadingMap {
  readonly #numbers: number[] = [];
  #line = '';
  #bytes = 0;

  /** Returns the map once it is complete, and the rest of the chunk. */
  take(chunk: Buffer): [number[] | null, Buffer] {
    for (const [at, byte] of chunk.entries()) {
      if (this.#isWhole && this.#bytes % BLOCK === 0) return [this.#numbers.slice(1), chunk.subarray(at)];
      if (++this.#bytes > MAX_MAP_BYTES) throw wrongMap();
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
