/** Lends a stream to a tool, and keeps track of how far it got. */
import { PackedSize } from './packed-size.ts';

/**
 * A tool may exit before the end of its input, as tar does at the end-of-archive marker. The checks of a backup only
 * complete at the end of the stream, so the tool cannot close it.
 */
export class SentStream implements AsyncIterable<Uint8Array> {
  bytes = 0;
  readonly packed = new PackedSize();
  /** The stream's own error. */
  failure: { thrown: unknown } | null = null;
  readonly #source: AsyncIterator<Uint8Array>;
  #reading: Promise<IteratorResult<Uint8Array>> | null = null;
  #isLent = true;

  constructor(stream: AsyncIterable<Uint8Array>) {
    this.#source = stream[Symbol.asyncIterator]();
  }

  [Symbol.asyncIterator](): AsyncIterator<Uint8Array> {
    return { next: async () => (this.#isLent ? (this.#reading = this.#read()) : { done: true, value: undefined }) };
  }

  /** Reads what the tool has left. */
  async drain(): Promise<void> {
    this.#isLent = false;
    let last = await this.#reading;
    while (last?.done !== true) last = await this.#read();
  }

  /** Does not wait, because the source may be stalled. */
  close(): void {
    this.#isLent = false;
    this.#source.return?.().catch(() => {});
  }

  async #read(): Promise<IteratorResult<Uint8Array>> {
    try {
      const next = await this.#source.next();
      if (next.done === true || !this.#isLent) return next;
      this.bytes += next.value.length;
      this.packed.add(next.value);
      return next;
    } catch (thrown) {
      this.failure = { thrown };
      throw thrown;
    }
  }
}
