/**
 * Buffers the rows of one table for a slower session. It is a ring buffer in an unlinked file, so memory use stays
 * constant.
 */
import { closeSync, openSync, unlinkSync, writeSync } from 'node:fs';
import { readAt } from '../../../base/files/file-access.ts';

const CHUNK_BYTES = 256 * 1024;

export class RowSpool {
  readonly #file: number;
  readonly #capacity: number;
  #written = 0;
  #read = 0;
  #state: 'open' | 'ended' | 'closed' = 'open';
  /** Wakes the reader or the writer. Only one of them waits at a time. */
  #wake = (): void => {};

  constructor(path: string, capacity: number) {
    this.#file = openSync(path, 'wx+', 0o600);
    this.#capacity = capacity;
    unlinkSync(path);
  }

  /** Waits while the buffer is full. Bytes written after `close` are discarded. */
  async write(bytes: Buffer): Promise<void> {
    for (let done = 0; done < bytes.length && this.#state === 'open';) {
      const at = this.#written % this.#capacity;
      const length = Math.min(bytes.length - done, this.#capacity - at, this.#capacity - (this.#written - this.#read));
      if (length === 0) {
        await this.#change();
        continue;
      }
      const taken = writeSync(this.#file, bytes, done, length, at);
      done += taken;
      this.#written += taken;
      this.#wake();
    }
  }

  end(): void {
    if (this.#state === 'open') this.#state = 'ended';
    this.#wake();
  }

  async *read(): AsyncGenerator<Buffer> {
    while (this.#state === 'open' || this.#read < this.#written) {
      if (this.#state === 'closed') throw new Error('The restore ended before these rows were loaded.');
      const at = this.#read % this.#capacity;
      const length = Math.min(CHUNK_BYTES, this.#capacity - at, this.#written - this.#read);
      if (length === 0) {
        await this.#change();
        continue;
      }
      const bytes = readAt(this.#file, at, length);
      this.#read += length;
      this.#wake();
      yield bytes;
    }
  }

  close(): void {
    if (this.#state !== 'closed') closeSync(this.#file);
    this.#state = 'closed';
    this.#wake();
  }

  #change(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }
}
