/** Turns the chunks that a pass pushes into a stream that a reader pulls. */
import { Readable } from 'node:stream';

const BUFFERED_BYTES = 1024 ** 2;

export class ContentPipe {
  readonly content = new Readable({ highWaterMark: BUFFERED_BYTES, read: () => this.#resume() });
  #full: PromiseWithResolvers<void> | undefined;

  constructor() {
    // The reader gets an error through its iterator.
    this.content.on('error', () => {}).on('close', () => this.#resume());
  }

  push(chunk: Buffer): void {
    if (this.content.destroyed || chunk.length === 0) return;
    if (!this.content.push(Buffer.from(chunk))) this.#full ??= Promise.withResolvers();
  }

  end(): void {
    this.content.push(null);
  }

  ready(): Promise<void> | undefined {
    return this.#full?.promise;
  }

  #resume(): void {
    this.#full?.resolve();
    this.#full = undefined;
  }
}
