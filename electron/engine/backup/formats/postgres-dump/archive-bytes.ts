/** The bytes of an archive of pg_dump, from beginning to end, in the numbers and texts that it writes. */
import { DumpDamaged } from './dump-item.ts';

/** A text in a table of contents is a statement; no statement is larger. */
const LONGEST_TEXT = 1024 * 1024 * 1024;

export class ArchiveBytes {
  /** Set from the header on: an int is a sign and so many bytes, the least first. */
  intSize = 4;
  readonly #chunks: AsyncIterator<Buffer>;
  /** What was read so far, for a second reading. */
  #read: Buffer[] | null = [];
  #bytes: Buffer = Buffer.alloc(0);
  #at = 0;
  #received = 0;

  constructor(chunks: AsyncIterable<Buffer>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  /** The number of bytes that were taken. */
  get position(): number {
    return this.#received - (this.#bytes.length - this.#at);
  }

  /** @returns fewer only at the end of the archive */
  async peek(count: number): Promise<Buffer> {
    await this.#fill(count);
    return this.#bytes.subarray(this.#at, this.#at + count);
  }

  async take(count: number): Promise<Buffer> {
    if (this.#bytes.length - this.#at < count && !(await this.#fill(count)))
      throw new DumpDamaged('the dump is cut off: it ends in the middle', 'cut-off');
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

  /** Null is written as a length below zero. */
  async takeText(): Promise<Buffer | null> {
    const length = await this.takeInt();
    if (length < 0) return null;
    if (length > LONGEST_TEXT) throw new DumpDamaged('the table of contents is damaged: a text in it is too long');
    return Buffer.from(await this.take(length));
  }

  /** One block of data, in larger pieces than it was written in. */
  async *takeBlock(): AsyncGenerator<Buffer> {
    for await (const pieces of this.#takePieces()) yield Buffer.concat(pieces);
  }

  async skipBlock(): Promise<void> {
    const pieces = this.#takePieces();
    while ((await pieces.next()).done !== true) continue;
  }

  /** Each has its length before it, the last the length 0. A gigabyte has 250,000, so only missing bytes are waited for. */
  async *#takePieces(): AsyncGenerator<Buffer[]> {
    const wanted = 256 * 1024;
    let held: Buffer[] = [];
    let size = 0;
    for (;;) {
      const length = toInt(this.#takeRead(1 + this.intSize) ?? (await this.take(1 + this.intSize)));
      if (length === 0) break;
      if (length < 0 || length > LONGEST_TEXT)
        throw new DumpDamaged('the dump is damaged: a block of its data has an impossible length');
      // In parts, since a damaged length would have the next gigabyte held in memory.
      for (let left = length; left > 0; left -= wanted) {
        const count = Math.min(left, wanted);
        held.push(this.#takeRead(count) ?? (await this.take(count)));
        size += count;
        if (size < wanted) continue;
        yield held;
        [held, size] = [[], 0];
      }
    }
    if (size > 0) yield held;
  }

  #takeRead(count: number): Buffer | null {
    if (this.#bytes.length - this.#at < count) return null;
    this.#at += count;
    return this.#bytes.subarray(this.#at - count, this.#at);
  }

  /** The same bytes from the beginning; what was read is kept until then, or until `forget`. */
  again(): ArchiveBytes {
    const [read, chunks] = [this.#read ?? [], this.#chunks];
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

  /** Everything from here on, in the chunks in which it comes. */
  async *rest(): AsyncGenerator<Buffer> {
    if (this.#at < this.#bytes.length) yield this.#bytes.subarray(this.#at);
    for (let next = await this.#chunks.next(); next.done !== true; next = await this.#chunks.next()) yield next.value;
  }

  /** @returns whether there were enough */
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
