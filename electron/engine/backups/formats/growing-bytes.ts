/**
 * Appends the next chunk to the unparsed remainder. A growing remainder is only copied each time it doubles in size.
 */

/** A smaller remainder is copied on every call, which avoids reserving spare capacity. */
const GROWS_FROM_BYTES = 256 * 1024;

export class GrowingBytes {
  #store: Buffer | null = null;
  #used = 0;

  /**
   * Never modifies previously returned bytes.
   * @param rest A suffix of the buffer returned by the last call.
   */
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
