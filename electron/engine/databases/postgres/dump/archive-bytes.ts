/** A sequential reader for the integers and strings in a pg_dump archive. */
import { CorruptDump } from './dump-item.ts';

/** The longest strings in a table of contents are statements, which cannot exceed this size. */
const MAX_TEXT_LENGTH = 1024 * 1024 * 1024;

export class ArchiveBytes {
  /** Set from the header. An integer is a sign byte followed by this many bytes, little-endian. */
  intSize = 4;
  readonly #chunks: AsyncIterator<Buffer>;
  /** Chunks read so far, kept for `again`. */
  #read: Buffer[] | null = [];
  #bytes: Buffer = Buffer.alloc(0);
  #at = 0;
  #received = 0;

  constructor(chunks: AsyncIterable<Buffer>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  /** Number of bytes consumed. */
  get position(): number {
    return this.#received - (this.#bytes.length - this.#at);
  }

  /** Returns fewer than `count` bytes only at the end of the archive. */
  async peek(count: number): Promise<Buffer> {
    await this.#fill(count);
    return this.#bytes.subarray(this.#at, this.#at + count);
  }

  async take(count: number): Promise<Buffer> {
    if (this.#bytes.length - this.#at < count && !(await this.#fill(count)))
      throw new CorruptDump('the dump is truncated: unexpected end of file', 'cut-off');
    this.#at += count;
    return this.#bytes.subarray(this.#at - count, this.#at);
  }

  async takeByte(): Promise<number> {
    return (await this.take(1))[0] ?? 0;
  }

  async takeInt(): Promise<number> {
    return toInt(await this.take(1 + this.intSize));
  }

  async peekInt(): Promise<number> {
    return toInt(await this.peek(1 + this.intSize));
  }

  /** A negative length encodes null. */
  async takeText(): Promise<Buffer | null> {
    const length = await this.takeInt();
    if (length < 0) return null;
    if (length > MAX_TEXT_LENGTH) throw new CorruptDump('the table of contents is corrupt: a string is too long');
    return Buffer.from(await this.take(length));
  }

  /** Yields one data block, coalesced into larger chunks. */
  async *takeBlock(): AsyncGenerator<Buffer> {
    for await (const pieces of this.#takePieces()) yield Buffer.concat(pieces);
  }

  async skipBlock(): Promise<void> {
    const pieces = this.#takePieces();
    while ((await pieces.next()).done !== true) continue;
  }

  /**
   * Chunks are length-prefixed, and a length of 0 ends the block. A gigabyte has 250,000 chunks, so this only awaits
   * when the buffer runs out.
   */
  async *#takePieces(): AsyncGenerator<Buffer[]> {
    const wanted = 256 * 1024;
    let held: Buffer[] = [];
    let size = 0;
    for (;;) {
      const length = toInt(this.#takeRead(1 + this.intSize) ?? (await this.take(1 + this.intSize)));
      if (length === 0) break;
      if (length < 0 || length > MAX_TEXT_LENGTH)
        throw new CorruptDump('the dump is corrupt: a data block has an invalid length');
      // Read in slices, because a corrupt length could otherwise buffer a gigabyte in memory.
      for (let left = length; left > 0; left -= wanted) {
        const count = Math.min(left, wanted);
        held.push(this.#takeRead(count) ?? (await this.take(count)));
        size += count;
        if (size < wanted) continue;
        yield held;
        held = [];
        size = 0;
      }
    }
    if (size > 0) yield held;
  }

  #takeRead(count: number): Buffer | null {
    if (this.#bytes.length - this.#at < count) return null;
    this.#at += count;
    return this.#bytes.subarray(this.#at - count, this.#at);
  }

  /**
   * Returns a reader that restarts from the beginning. Consumed bytes are buffered until this or `forget` is called.
   */
  again(): ArchiveBytes {
    const read = this.#read ?? [];
    const chunks = this.#chunks;
    this.#read = null;
    return new ArchiveBytes(
      (async function* () {
        yield* read;
        for (let next = await chunks.next(); next.done !== true; next = await chunks.next()) yield next.value;
      })(),
    );
  }

  forget(): void {
    this.#read = null;
  }

  /** Yields the remaining bytes in their original chunks. */
  async *rest(): AsyncGenerator<Buffer> {
    if (this.#at < this.#bytes.length) yield this.#bytes.subarray(this.#at);
    for (let next = await this.#chunks.next(); next.done !== true; next = await this.#chunks.next()) yield next.value;
  }

  /** Returns false if the archive ends before `count` bytes are available. */
  async #fill(count: number): Promise<boolean> {
    const held = [this.#bytes.subarray(this.#at)];
    let size = held[0]?.length ?? 0;
    while (size < count) {
      const next = await this.#chunks.next();
      if (next.done === true) break;
      held.push(next.value);
      this.#read?.push(next.value);
      size += next.value.length;
      this.#received += next.value.length;
    }
    if (held.length > 1) {
      this.#bytes = Buffer.concat(held);
      this.#at = 0;
    }
    return size >= count;
  }
}

function toInt(bytes: Buffer): number {
  let value = 0;
  for (let place = bytes.length - 1; place > 0; place -= 1) value = value * 256 + (bytes[place] ?? 0);
  return bytes[0] === 0 ? value : -value;
}
