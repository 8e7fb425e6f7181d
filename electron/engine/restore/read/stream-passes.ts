/**
 * Lets several readers start at the first byte of a stream that is expensive to open. Its head is kept in memory, and
 * the first reader that needs more continues the pass that has read the head.
 */
import { Readable } from 'node:stream';
import { CHUNK_BYTES, changedWhileRead } from '../../backups/sources/stored-file.ts';

type OpenPass = (signal: AbortSignal) => AsyncGenerator<Buffer>;

/** Reads one chunk ahead, so that fetching and hashing overlap with the reader's work. Small chunks are merged. */
class Pass {
  /** False once its reader has stopped, or has been replaced by `finish`. */
  hasReader = true;
  readonly #stop = new AbortController();
  readonly #source: AsyncGenerator<Buffer>;
  readonly #chunks: AsyncIterator<Buffer>;

  constructor(open: OpenPass) {
    this.#source = open(this.#stop.signal);
    const buffered = Readable.from(this.#source, { objectMode: false, highWaterMark: CHUNK_BYTES });
    this.#chunks = buffered[Symbol.asyncIterator]();
  }

  async next(): Promise<Buffer | null> {
    const result = await this.#chunks.next();
    // A closed pass must not look complete.
    this.#stop.signal.throwIfAborted();
    return result.done === true ? null : result.value;
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await Promise.allSettled([this.#source.return(undefined)]);
  }
}

export class StreamPasses {
  /** True if the head is the whole stream. */
  isAllInMemory = false;
  readonly #name: string;
  readonly #open: OpenPass;
  readonly #head: Buffer[] = [];
  #room: number;
  #filling: Promise<void> | null = null;
  /** The pass that has read the head and nothing more. */
  #atHead: Pass | null = null;
  #passes: Pass[] = [];
  #isClosed = false;

  constructor(name: string, headBytes: number, open: OpenPass) {
    this.#name = name;
    this.#room = headBytes;
    this.#open = open;
  }

  get hasStarted(): boolean {
    return this.#passes.length > 0;
  }

  async *read(): AsyncGenerator<Buffer, void> {
    for (let index = 0; ; index += 1) {
      if (index === this.#head.length && this.#room > 0) await (this.#filling ??= this.#fillHead());
      const chunk = this.#head[index];
      if (chunk === undefined) break;
      yield chunk;
    }
    if (this.isAllInMemory) return;
    const pass = this.#atHead ?? (await this.#restart());
    this.#atHead = null;
    try {
      for (let chunk = await pass.next(); pass.hasReader; chunk = await pass.next()) {
        if (chunk === null) return;
        yield chunk;
      }
      throw new Error('The backup was read after its reader had returned.');
    } finally {
      pass.hasReader = false;
    }
  }

  /** Reads to the end from where the last reader has stopped. */
  async *finish(): AsyncGenerator<Buffer, void> {
    const pass = this.#passes.at(-1);
    if (pass === undefined || pass === this.#atHead) return yield* this.read();
    pass.hasReader = false;
    for (let chunk = await pass.next(); chunk !== null; chunk = await pass.next()) yield chunk;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#passes.map((pass) => pass.close()));
  }

  /** After a failure, the rejected promise stays in `#filling` for all later readers. */
  async #fillHead(): Promise<void> {
    this.#atHead ??= this.#start(this.#open);
    const chunk = await this.#atHead.next();
    if (chunk === null) this.isAllInMemory = true;
    else this.#head.push(chunk);
    this.#room -= chunk?.length ?? Infinity;
    this.#filling = null;
  }

  #start(open: OpenPass): Pass {
    if (this.#isClosed) throw new Error('The backup was read after it had been closed.');
    const pass = new Pass(open);
    this.#passes.push(pass);
    return pass;
  }

  async #restart(): Promise<Pass> {
    const unused = this.#passes.filter(({ hasReader }) => !hasReader);
    await Promise.all(unused.map((pass) => pass.close()));
    this.#passes = this.#passes.filter((pass) => !unused.includes(pass));
    return this.#start((signal) => this.#skipHead(signal));
  }

  async *#skipHead(signal: AbortSignal): AsyncGenerator<Buffer> {
    let expected = Buffer.concat(this.#head);
    for await (const chunk of this.#open(signal)) {
      const known = expected.subarray(0, chunk.length);
      if (!known.equals(chunk.subarray(0, known.length))) throw changedWhileRead(this.#name);
      expected = expected.subarray(known.length);
      if (known.length < chunk.length) yield chunk.subarray(known.length);
    }
  }
}
