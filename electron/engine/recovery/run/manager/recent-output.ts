/**
 * Buffers the recent output of running tools for clients that connect late. The full output is stored as a blob when
 * the step ends.
 */

/** Buffer size per step. */
const RECENT_BYTES = 1024 * 1024;

export interface OutputPart {
  offset: number;
  bytes: Uint8Array;
  size: number;
}

export class RecentOutput {
  readonly #byStep = new Map<string, OutputTail>();

  add(run: string, step: string, offset: number, bytes: Uint8Array): void {
    const key = `${run} ${step}`;
    const tail = this.#byStep.get(key) ?? new OutputTail(offset);
    this.#byStep.set(key, tail);
    tail.add(bytes);
  }

  /** Returns null if no output is buffered for the step. */
  read(run: string, step: string, offset: number, length: number): OutputPart | null {
    return this.#byStep.get(`${run} ${step}`)?.read(offset, length) ?? null;
  }

  forget(run: string, step: string): void {
    this.#byStep.delete(`${run} ${step}`);
  }
}

/** A ring buffer, so that each byte is copied only once under heavy output. Untouched pages use no memory. */
class OutputTail {
  readonly #ring = Buffer.allocUnsafeSlow(RECENT_BYTES);
  readonly #first: number;
  /** The offset just past the last byte. Each byte is stored at its offset modulo the buffer size. */
  #end: number;

  constructor(offset: number) {
    this.#first = offset;
    this.#end = offset;
  }

  add(bytes: Uint8Array): void {
    for (let from = 0; from < bytes.length;) {
      const at = this.#end % RECENT_BYTES;
      const part = bytes.subarray(from, from + RECENT_BYTES - at);
      this.#ring.set(part, at);
      this.#end += part.length;
      from += part.length;
    }
  }

  read(wanted: number, length: number): OutputPart {
    const offset = Math.max(wanted, this.#first, this.#end - RECENT_BYTES);
    const bytes = Buffer.alloc(Math.max(0, Math.min(length, this.#end - offset)));
    const beforeWrap = this.#ring.copy(bytes, 0, offset % RECENT_BYTES);
    this.#ring.copy(bytes, beforeWrap);
    return { offset, bytes, size: this.#end };
  }
}
