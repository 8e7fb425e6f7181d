/** Lists and reads files with SFTP version 3. Concurrent calls share one connection, and so share their round trips. */
import { PassThrough } from 'node:stream';
import { ByteSource } from '../../layers/byte-source.ts';

const REQUEST = { init: 1, open: 3, close: 4, read: 5, openFolder: 11, readFolder: 12 };
const ANSWER = { status: 101, handle: 102, data: 103, names: 104 };
const HAS = { size: 1, owner: 2, mode: 4, times: 8, extensions: 0x8000_0000 };
const VERSION = 3;
const END_OF_FILE = 1;
const READ_ONLY = 1;
/** Every server answers a read of this size in full. */
const READ_BYTES = 32_768;
const READS_AT_ONCE = 64;
const MAX_ANSWER_BYTES = 1024 ** 2;

export interface RemoteEntry {
  name: string;
  size: number;
}

/** The fields of an answer, in their order. Each method throws RangeError past the end. */
class Answer {
  readonly type: number;
  readonly #bytes: Buffer;
  #at = 1;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
    this.type = bytes.readUInt8();
  }

  number(): number {
    this.#at += 4;
    return this.#bytes.readUInt32BE(this.#at - 4);
  }

  bytes(): Buffer {
    const length = this.number();
    if (this.#at + length > this.#bytes.length) throw new RangeError('The SFTP answer is truncated.');
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  require(type: number): this {
    if (this.type !== type) throw new Error('The SFTP server refused a request.');
    return this;
  }
}

function encodeNumber(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

const encodeBytes = (bytes: Buffer): Buffer => Buffer.concat([encodeNumber(bytes.length), bytes]);
const encodeOffset = (offset: number): Buffer =>
  Buffer.concat([encodeNumber(Math.floor(offset / 2 ** 32)), encodeNumber(offset % 2 ** 32)]);

function decodeEntry(answer: Answer): RemoteEntry {
  const name = answer.bytes().toString();
  answer.bytes(); // The line of `ls -l`.
  const flags = answer.number();
  const has = (flag: number): boolean => (flags & flag) !== 0;
  const size = has(HAS.size) ? answer.number() * 2 ** 32 + answer.number() : 0;
  const skipped = (has(HAS.owner) ? 2 : 0) + (has(HAS.mode) ? 1 : 0) + (has(HAS.times) ? 2 : 0);
  for (let field = 0; field < skipped; field += 1) answer.number();
  const texts = has(HAS.extensions) ? 2 * answer.number() : 0;
  for (let text = 0; text < texts; text += 1) answer.bytes();
  return { name, size };
}

export class SftpReader {
  readonly #requests = new PassThrough();
  readonly #waiting = new Map<number, (answer: Answer | null) => void>();
  readonly #receiving: Promise<void>;
  #hasEnded = false;
  #nextId = VERSION;

  /** @param connect Starts the server with these requests as its input, and yields its output. */
  constructor(connect: (requests: ByteSource) => AsyncIterable<Buffer>) {
    this.#receiving = this.#receive(new ByteSource(connect(new ByteSource(this.#requests))));
    this.#receiving.catch(() => {}); // Each request awaits it.
  }

  /** Call this first. The version takes the place of an id, in the request and in its answer. */
  async start(): Promise<void> {
    await this.#ask(REQUEST.init);
  }

  async *list(folder: string): AsyncGenerator<RemoteEntry> {
    const handle = await this.#open(REQUEST.openFolder, folder);
    for (;;) {
      const answer = await this.#ask(REQUEST.readFolder, handle);
      if (answer.type === ANSWER.status && answer.number() === END_OF_FILE) break;
      for (let left = answer.require(ANSWER.names).number(); left > 0; left -= 1) yield decodeEntry(answer);
    }
    this.#send(REQUEST.close, [handle]);
  }

  /** Yields exactly `size` bytes, or throws. */
  async *read(path: string, size: number): AsyncGenerator<Buffer> {
    const handle = await this.#open(REQUEST.open, path, encodeNumber(READ_ONLY), encodeNumber(0));
    const readAt = async (offset: number): Promise<Buffer> => {
      const length = Math.min(READ_BYTES, size - offset);
      const answer = await this.#ask(REQUEST.read, handle, encodeOffset(offset), encodeNumber(length));
      const bytes = answer.require(ANSWER.data).bytes();
      if (bytes.length !== length) throw new Error('The file does not have its listed size.');
      return bytes;
    };
    for (let offset = 0; offset < size;) {
      const reads: Promise<Buffer>[] = [];
      for (; offset < size && reads.length < READS_AT_ONCE; offset += READ_BYTES) reads.push(readAt(offset));
      yield Buffer.concat(await Promise.all(reads));
    }
    this.#send(REQUEST.close, [handle]);
  }

  /** The caller also stops the server, which may not be reading. */
  close(): void {
    this.#requests.end();
  }

  /** Returns the encoded handle. */
  async #open(type: number, path: string, ...options: Buffer[]): Promise<Buffer> {
    const answer = await this.#ask(type, encodeBytes(Buffer.from(path)), ...options);
    return encodeBytes(answer.require(ANSWER.handle).bytes());
  }

  #send(type: number, fields: readonly Buffer[]): number {
    const id = this.#nextId++;
    const request = encodeBytes(Buffer.concat([Buffer.of(type), encodeNumber(id), ...fields]));
    if (!this.#requests.writableEnded) this.#requests.write(request);
    return id;
  }

  async #ask(type: number, ...fields: Buffer[]): Promise<Answer> {
    const { promise, resolve } = Promise.withResolvers<Answer | null>();
    if (this.#hasEnded) resolve(null);
    else this.#waiting.set(this.#send(type, fields), resolve);
    const answer = await promise;
    if (answer !== null) return answer;
    await this.#receiving;
    throw new Error('The SFTP server closed the connection.');
  }

  async #receive(answers: ByteSource): Promise<void> {
    try {
      for (let head = await answers.peek(4); head.length === 4; head = await answers.peek(4)) {
        const length = 4 + head.readUInt32BE();
        if (length > MAX_ANSWER_BYTES) throw new Error('The server does not speak SFTP.');
        const answer = new Answer((await answers.peek(length)).subarray(4));
        await answers.skip(length);
        const id = answer.number();
        this.#waiting.get(id)?.(answer);
        this.#waiting.delete(id);
      }
    } finally {
      this.#hasEnded = true;
      for (const resolve of this.#waiting.values()) resolve(null);
      await answers.close();
    }
  }
}
