/** The unread rest of a text with the next chunk behind it. A rest that keeps growing is copied only when it has doubled. */

/** A shorter rest is copied each time, so that no room is held for it. */
const GROWS_FROM_BYTES = 256 * 1024;

export class GrowingBytes {
  #store: Buffer | null = null;
  #used = 0;

  /** What was returned before stays as it is. @param rest the end of what the last call returned */
  join(rest: Buffer, chunk: Buffer): Buffer {
    const length = rest.length + chunk.length;
    if (rest.length < GROWS_FROM_BYTES) {
      this.#store = null;
      return rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    }
    if (this.#store === null || this.#used + chunk.length > this.#store.length) {
      this.#store = Buffer.allocUnsafeSlow(2 * length);
      this.#used = rest.copy(this.#store);
    }
    this.#used += chunk.copy(this.#store, this.#used);
    return this.#store.subarray(this.#used - length, this.#used);
  }
}
