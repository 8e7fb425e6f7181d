/**
 * A minimal BSON parser for validating dumps. It finds document boundaries, checks elements and decodes top-level
 * scalars. See bsonspec.org, version 1.1.
 */
import { FaultError } from '../../../backups/core/fault.ts';

/** The server's document limit is 16 MiB, but oplog entries can be larger. */
const MAX_BYTES = 48 * 1024 * 1024;
const MIN_BYTES = 5;
const MAX_DEPTH = 200;

export class BsonFault extends FaultError {
  override readonly name = 'BsonFault';
}

export type BsonValue = string | bigint | boolean | null;

/** Throws BsonFault if the length is truncated or invalid. */
function documentLength(bytes: Buffer, at = 0): number {
  if (bytes.length < at + 4) throw new BsonFault('a document is truncated', 'cut-off');
  const length = bytes.readInt32LE(at);
  if (length < MIN_BYTES || length > MAX_BYTES) throw new BsonFault(`invalid document length (${length} bytes)`);
  return length;
}

/** Validates every element. Strings, integers and booleans are decoded, and all other types map to null. */
export function readDocument(bytes: Buffer, depth = 0): Map<string, BsonValue> {
  if (depth > MAX_DEPTH) throw new BsonFault('documents are nested too deeply');
  const end = documentLength(bytes) - 1;
  if (end + 1 !== bytes.length || bytes[end] !== 0)
    throw new BsonFault('a document does not match its declared length');
  const found = new Map<string, BsonValue>();
  for (let at = 4; at < end;) {
    const stop = bytes.indexOf(0, at + 1);
    if (stop < 0 || stop >= end) throw new BsonFault('unterminated element name');
    const value = stop + 1;
    const type = bytes[at] ?? 0;
    const size = sizeOf(type, bytes, value, end, depth);
    if (value + size > end) throw new BsonFault('an element is larger than its document');
    found.set(bytes.toString('utf8', at + 1, stop), plainValue(type, bytes, value, size));
    at = value + size;
  }
  return found;
}

const FIXED_SIZES = [
  { size: 0, types: [0x06, 0x0a, 0x7f, 0xff] }, // undefined, null, max key, min key
  { size: 1, types: [0x08] }, // boolean
  { size: 4, types: [0x10] }, // int32
  { size: 8, types: [0x01, 0x09, 0x11, 0x12] }, // double, date, timestamp, int64
  { size: 12, types: [0x07] }, // ObjectId
  { size: 16, types: [0x13] }, // decimal128
];
const SIZE_OF_TYPE = new Map(FIXED_SIZES.flatMap(({ size, types }) => types.map((type) => [type, size])));

/** Returns the size in bytes of a value of the given type. */
function sizeOf(type: number, bytes: Buffer, at: number, end: number, depth: number): number {
  const fixed = SIZE_OF_TYPE.get(type);
  if (fixed !== undefined) return fixed;
  switch (type) {
    case 0x02:
    case 0x0d:
    case 0x0e:
      return textSize(bytes, at, end);
    case 0x0c:
      return textSize(bytes, at, end) + 12;
    case 0x05:
      return 5 + lengthAt(bytes, at, end, 0);
    case 0x0b:
      return expressionSize(bytes, at, end);
    case 0x03:
    case 0x04:
      return nested(bytes, at, end, depth);
    case 0x0f:
      return lengthAt(bytes, at, end, 14);
    default:
      throw new BsonFault(`unknown BSON element type ${type}`);
  }
}

function lengthAt(bytes: Buffer, at: number, end: number, least: number): number {
  if (at + 4 > end) throw new BsonFault('an element is truncated', 'cut-off');
  const length = bytes.readInt32LE(at);
  if (length < least || at + length > end) throw new BsonFault('an element is larger than its document');
  return length;
}

function textSize(bytes: Buffer, at: number, end: number): number {
  const length = lengthAt(bytes, at, end, 1);
  if (bytes[at + 3 + length] !== 0) throw new BsonFault('unterminated string');
  return 4 + length;
}

/** A regular expression is two NUL-terminated strings: the pattern and the options. */
function expressionSize(bytes: Buffer, at: number, end: number): number {
  const second = bytes.indexOf(0, at) + 1;
  const after = second === 0 ? 0 : bytes.indexOf(0, second) + 1;
  if (after === 0 || after > end) throw new BsonFault('unterminated regular expression');
  return after - at;
}

function nested(bytes: Buffer, at: number, end: number, depth: number): number {
  const length = lengthAt(bytes, at, end, MIN_BYTES);
  readDocument(bytes.subarray(at, at + length), depth + 1);
  return length;
}

function plainValue(type: number, bytes: Buffer, at: number, size: number): BsonValue {
  switch (type) {
    case 0x02:
      return bytes.toString('utf8', at + 4, at + size - 1);
    case 0x08:
      return bytes[at] === 1;
    case 0x10:
      return BigInt(bytes.readInt32LE(at));
    case 0x12:
      return bytes.readBigInt64LE(at);
    default:
      return null;
  }
}

/**
 * Splits arbitrary chunks into documents. `between` is called at each document boundary and can consume bytes that are
 * not part of a document.
 */
export class DocumentStream {
  /** Chunks of an incomplete document. They are concatenated only once, to avoid copying up to 48 MiB per chunk. */
  #rest: Buffer[] = [];
  #missing = 0;
  readonly #take: (document: Buffer) => void;
  readonly #between: (bytes: Buffer) => number;

  constructor(take: (document: Buffer) => void, between: (bytes: Buffer) => number = () => 0) {
    this.#take = take;
    this.#between = between;
  }

  /** Throws BsonFault if a document is invalid. */
  push(chunk: Buffer): void {
    if (chunk.length < this.#missing) {
      this.#missing -= chunk.length;
      this.#rest.push(Buffer.from(chunk));
      return;
    }
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([...this.#rest, chunk]);
    this.#missing = 0;
    let at = 0;
    while (bytes.length - at >= 4) {
      const passed = this.#between(bytes.subarray(at));
      if (passed > 0) {
        at += passed;
        continue;
      }
      const length = documentLength(bytes, at);
      this.#missing = Math.max(0, length - (bytes.length - at));
      if (this.#missing > 0) break;
      this.#take(bytes.subarray(at, at + length));
      at += length;
    }
    this.#rest = at === bytes.length ? [] : [Buffer.from(bytes.subarray(at))];
  }

  /** Throws BsonFault if the last document is incomplete. */
  end(): void {
    if (this.#rest.length > 0) throw new BsonFault('the last document is incomplete', 'cut-off');
  }
}
