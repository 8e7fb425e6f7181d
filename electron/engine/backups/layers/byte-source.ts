import { freeBuffersAfter } from '../../base/platform/free-buffers.ts';

/**
 * A chunked byte stream that supports peeking and pushing bytes back. Its source may reuse one buffer for all chunks,
 * which saves about 4 s of garbage collection per GB.
 */
export class ByteSource {
  readonly #chunks: AsyncIterator<Buffer>;
  readonly #returned: Buffer[] = [];

  constructor(chunks: AsyncIterable<Buffer>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  /** Returns null at the end of the stream. Never returns an empty chunk. */
  async next(): Promise<Buffer | null> {
    const returned = this.#returned.pop();
    if (returned !== undefined) return returned;
    for (;;) {
      const result = await this.#chunks.next();
      if (result.done === true) return null;
      freeBuffersAfter(result.value);
      if (result.value.length > 0) return result.value;
    }
  }

  giveBack(bytes: Buffer): void {
    if (bytes.length > 0) this.#returned.push(bytes);
  }

  /** Returns fewer than `count` bytes only at the end of the stream. */
  async peek(count: number): Promise<Buffer> {
    const found: Buffer[] = [];
    for (let length = 0; length < count;) {
      const chunk = await this.next();
      if (chunk === null) break;
      length += chunk.length;
      found.push(length < count ? Buffer.from(chunk) : chunk);
    }
    const bytes = found.length === 1 ? (found[0] ?? Buffer.alloc(0)) : Buffer.concat(found);
    this.giveBack(bytes);
    return bytes.subarray(0, count);
  }

  /** Returns false if the stream ends before `count` bytes are skipped. */
  async skip(count: number): Promise<boolean> {
    for (let left = count; left > 0;) {
      const chunk = await this.next();
      if (chunk === null) return false;
      this.giveBack(chunk.subarray(left));
      left -= chunk.length;
    }
    return true;
  }

  async *rest(): AsyncGenerator<Buffer> {
    try {
      for (let chunk = await this.next(); chunk !== null; chunk = await this.next()) yield chunk;
    } finally {
      await this.close();
    }
  }

  async close(): Promise<void> {
    await this.#chunks.return?.();
  }
}
