/** The input of one command on the target. Small writes are batched, and the writer stays a few batches ahead at most. */
const BATCH_BYTES = 512 * 1024;
const MAX_WAITING = 2;

export class Upload {
  readonly #waiting: Buffer[] = [];
  /** Fresh buffers would keep the garbage collector busy. */
  readonly #spare: Buffer[] = [];
  readonly #done: Promise<void>;
  #batch: Buffer = Buffer.allocUnsafeSlow(BATCH_BYTES);
  #length = 0;
  #isEnded = false;
  #failure: { thrown: unknown } | null = null;
  #change = Promise.withResolvers<void>();

  /** @param send Reads the stream to its end, or throws. A chunk is only valid until it asks for the next. */
  constructor(send: (stream: AsyncIterable<Buffer>) => Promise<void>) {
    this.#done = send(this.#batches()).catch((thrown: unknown) => this.#fail(thrown));
  }

  /** The bytes are copied, so that the backup can be read on while they are sent. */
  async write(bytes: Buffer): Promise<void> {
    for (let at = 0; at < bytes.length;) {
      const copied = bytes.copy(this.#batch, this.#length, at);
      at += copied;
      this.#length += copied;
      if (this.#length === BATCH_BYTES) await this.#handOver();
    }
  }

  /** Waits until the command has succeeded. */
  async end(): Promise<void> {
    if (this.#length > 0) await this.#handOver();
    this.#isEnded = true;
    this.#notify();
    await this.#done;
    this.#throwIfFailed();
  }

  /** Stops the command before it sees the end of its input. */
  async abort(): Promise<void> {
    this.#fail(new Error('the transfer was abandoned'));
    await this.#done;
  }

  async #handOver(): Promise<void> {
    this.#waiting.push(this.#batch.subarray(0, this.#length));
    this.#batch = this.#spare.pop() ?? Buffer.allocUnsafeSlow(BATCH_BYTES);
    this.#length = 0;
    this.#notify();
    while (this.#waiting.length >= MAX_WAITING && this.#failure === null) await this.#change.promise;
    this.#throwIfFailed();
  }

  async *#batches(): AsyncGenerator<Buffer> {
    for (;;) {
      this.#throwIfFailed();
      const batch = this.#waiting.shift();
      this.#notify();
      if (batch !== undefined) {
        yield batch;
        if (batch.length === BATCH_BYTES) this.#spare.push(batch);
      } else if (this.#isEnded) return;
      else await this.#change.promise;
    }
  }

  #fail(thrown: unknown): void {
    this.#failure ??= { thrown };
    this.#notify();
  }

  #throwIfFailed(): void {
    if (this.#failure !== null) throw this.#failure.thrown;
  }

  #notify(): void {
    this.#change.resolve();
    this.#change = Promise.withResolvers();
  }
}
