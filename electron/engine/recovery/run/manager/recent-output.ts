/** What running tools printed last, for pages that come late; the whole of it is in a blob once the step has ended. */

/** Kept of a step. */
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

  /** Null when nothing of this step is kept here. */
  read(run: string, step: string, offset: number, length: number): OutputPart | null {
    return this.#byStep.get(`${run} ${step}`)?.read(offset, length) ?? null;
  }

  forget(run: string, step: string): void {
    this.#byStep.delete(`${run} ${step}`);
  }
}

/** A ring: each byte of a flood is copied once. Pages of memory that were never written cost nothing. */
class OutputTail {
  readonly #ring = Buffer.allocUnsafeSlow(RECENT_BYTES);
  readonly #first: number;
  /** The offset behind the last byte. A byte is stored at its offset, modulo the ring's size. */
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
