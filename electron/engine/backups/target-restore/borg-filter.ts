/**
 * Keeps a Borg client from changing a repository, and from opening another. `borg serve` has no read-only mode, and a
 * store's forced command would ignore its options.
 */
import { filterRequests } from './filter-requests.ts';
import { RefusedRequest } from './refused-request.ts';

/** The client knows the repository only by this path. */
export const BORG_PATH = '/repository';
/** `rollback` only drops the server's state in memory. */
const READING = new Set(['negotiate', 'load_key', 'get', 'rollback']);
const MAX_REQUEST_BYTES = 4096;

/** The part of MessagePack that these calls use. Text and bytes are both held as Latin-1. */
type Value = null | boolean | number | string | Value[] | Map<string, Value>;

interface Served {
  path: string;
  /** A lock is a file in the repository, so only a shadow may get one. */
  isLocal?: true;
}

/** @throws RefusedRequest before the server sees such a call */
export function filterBorgRequests(requests: AsyncIterable<Buffer>, server: Served): AsyncGenerator<Buffer> {
  return filterRequests(requests, (input) => {
    const request = readMessage(input);
    if (request === null) return null;
    const { message, length } = request;
    const { id, method, args } = callOf(message);
    if (typeof id !== 'number' || id < 0 || typeof method !== 'string') throw new RefusedRequest();
    if (READING.has(method)) return { length, allowed: input.subarray(0, length) };
    if (method === 'open' && isForReading(args)) return { length, allowed: encodeOpen(id, server) };
    throw new RefusedRequest();
  });
}

/** A client sends its first call as an array, and the others as maps. */
function callOf(message: Value): Record<'id' | 'method' | 'args', Value | undefined> {
  if (message instanceof Map) return { id: message.get('i'), method: message.get('m'), args: message.get('a') };
  if (!Array.isArray(message)) throw new RefusedRequest();
  return { id: message[1], method: message[2], args: message[3] };
}

const isForReading = (args: Value | undefined): boolean =>
  args instanceof Map && args.get('path') === BORG_PATH && args.get('create') !== true;

/** None of the client's arguments reaches the server. */
function encodeOpen(id: number, { path, isLocal }: Served): Buffer {
  const flag = (isSet: boolean): Buffer => Buffer.of(isSet ? 0xc3 : 0xc2);
  const text = (value: string): Buffer =>
    Buffer.concat([encodeNumber(0xdb, Buffer.byteLength(value)), Buffer.from(value)]);
  const map = (fields: Record<string, Buffer>): Buffer => {
    const entries = Object.entries(fields);
    return Buffer.concat([Buffer.of(0x80 + entries.length), ...entries.flatMap(([key, value]) => [text(key), value])]);
  };
  const args = map({ path: text(path), lock: flag(isLocal === true), exclusive: flag(false) });
  return map({ i: encodeNumber(0xce, id), m: text('open'), a: args });
}

function encodeNumber(type: number, value: number): Buffer {
  const bytes = Buffer.alloc(5, type);
  bytes.writeUInt32BE(value, 1);
  return bytes;
}

/** By type, the size of a number, or of the length that precedes a text. */
const NUMBER_BYTES: Partial<Record<number, number>> = { 0xcc: 1, 0xcd: 2, 0xce: 4 };
const LENGTH_BYTES: Partial<Record<number, number>> = { 0xc4: 1, 0xd9: 1, 0xda: 2 };

const INCOMPLETE = new Error('the message is incomplete');

/** Returns null if the input ends inside the message. */
function readMessage(input: Buffer): { message: Value; length: number } | null {
  if (input.length === 0) return null;
  const reader = new MessageReader(input);
  try {
    const message = reader.value();
    return { message, length: reader.length };
  } catch (thrown) {
    if (thrown === INCOMPLETE) return null;
    throw thrown;
  }
}

class MessageReader {
  /** The bytes read so far. */
  length = 0;
  readonly #input: Buffer;

  constructor(input: Buffer) {
    this.#input = input;
  }

  value(): Value {
    const type = this.#number(1);
    if (type < 0x80) return type;
    if (type < 0x90) return this.#map(type - 0x80);
    if (type < 0xa0) return this.#array(type - 0x90);
    if (type < 0xc0) return this.#text(type - 0xa0);
    if (type >= 0xe0) return type - 0x100;
    if (type === 0xc0) return null;
    if (type === 0xc2 || type === 0xc3) return type === 0xc3;
    const numberBytes = NUMBER_BYTES[type];
    if (numberBytes !== undefined) return this.#number(numberBytes);
    const lengthBytes = LENGTH_BYTES[type];
    if (lengthBytes === undefined) throw new RefusedRequest();
    return this.#text(this.#number(lengthBytes));
  }

  #array(count: number): Value[] {
    const values: Value[] = [];
    while (values.length < count) values.push(this.value());
    return values;
  }

  /** With a repeated key, the server might run another method than the one that was checked. */
  #map(count: number): Map<string, Value> {
    const fields = new Map<string, Value>();
    while (fields.size < count) {
      const key = this.value();
      if (typeof key !== 'string' || fields.has(key)) throw new RefusedRequest();
      fields.set(key, this.value());
    }
    return fields;
  }

  #number(size: number): number {
    return this.#input.readUIntBE(this.#advance(size), size);
  }

  #text(length: number): string {
    const start = this.#advance(length);
    return this.#input.toString('latin1', start, start + length);
  }

  /** Returns where the next bytes start. */
  #advance(count: number): number {
    this.length += count;
    if (this.length > MAX_REQUEST_BYTES) throw new RefusedRequest();
    if (this.length > this.#input.length) throw INCOMPLETE;
    return this.length - count;
  }
}
