/**
 * Reads a pipe into one buffer, again and again. A plain socket makes a new buffer for each read, and under a flood
 * V8 answers that with a collection of the whole heap every few megabytes.
 */
import { Socket } from 'node:net';

/** What a pipe of Linux holds. */
const PIPE_BYTES = 64 * 1024;

/** Only for `for await`, which ends when the pipe ends or breaks. Each chunk is overwritten by the next. */
export class PipeReader extends Socket {
  #chunk: Buffer | null = null;
  #wake: () => void = () => {};

  constructor(descriptor: number) {
    const buffer = Buffer.allocUnsafeSlow(PIPE_BYTES);
    const callback = (size: number): boolean => {
      this.#chunk = buffer.subarray(0, size);
      this.#wake();
      return false; // nothing is read until `resume`
    };
    super({ fd: descriptor, readable: true, writable: false, onread: { buffer, callback } });
    this.on('error', () => {}).once('close', () => this.#wake()); // an error closes it
  }

  override async *[Symbol.asyncIterator](): AsyncGenerator<Buffer, undefined> {
    for (;;) {
      if (this.#chunk === null && !this.destroyed)
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
      const chunk = this.#chunk;
      if (chunk === null) return;
      this.#chunk = null;
      yield chunk;
      this.resume();
    }
  }
}
