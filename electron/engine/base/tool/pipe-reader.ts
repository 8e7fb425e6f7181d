/**
 * Reads a pipe into a single reused buffer. A plain socket allocates a buffer per read, which at high throughput
 * triggers a full garbage collection every few megabytes.
 */
import { Socket } from 'node:net';

/** Capacity of a Linux pipe. */
const PIPE_BYTES = 64 * 1024;

/** Use only with `for await`. The loop ends on EOF or an error. Each chunk overwrites the previous one. */
export class PipeReader extends Socket {
  #chunk: Buffer | null = null;
  #wake: () => void = () => {};

  constructor(descriptor: number) {
    const buffer = Buffer.allocUnsafeSlow(PIPE_BYTES);
    const callback = (size: number): boolean => {
      this.#chunk = buffer.subarray(0, size);
      this.#wake();
      return false; // Pauses reading until `resume`.
    };
    super({ fd: descriptor, readable: true, writable: false, onread: { buffer, callback } });
    this.on('error', () => {}).once('close', () => this.#wake()); // An error also closes the socket.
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
