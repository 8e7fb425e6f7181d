/** A minimal Protocol Buffers decoder for etcd and Vault entries. See "Encoding" at protobuf.dev. */

/**
 * Returns the range of a length-delimited field, which may extend past `bytes`. Returns null if the length prefix is
 * incomplete.
 */
export function readDelimited(bytes: Buffer, at: number): { start: number; end: number } | null {
  let length = 0;
  for (const [index, byte] of bytes.subarray(at, at + 8).entries()) {
    length += (byte & 0x7f) * 128 ** index;
    if (byte < 0x80) return { start: at + index + 1, end: at + index + 1 + length };
  }
  return null;
}

const FIRST_FIELD_DELIMITED = 0x0a;

/** Returns the key, which etcd and Vault both store as the first field, or null if it is missing. */
export function readEntryKey(entry: Buffer): Buffer | null {
  const key = entry[0] === FIRST_FIELD_DELIMITED ? readDelimited(entry, 1) : null;
  return key === null || key.end > entry.length ? null : entry.subarray(key.start, key.end);
}

const WIRE = { varint: 0, fixed64: 1, delimited: 2, fixed32: 5 };
const MAX_VARINT_BYTES = 10;

export interface ProtobufField {
  number: number;
  /** An integer above 2^53 is rounded. */
  value: number | Buffer;
}

function readVarint(bytes: Buffer, at: number): { value: number; end: number } | null {
  let value = 0;
  for (const [index, byte] of bytes.subarray(at, at + MAX_VARINT_BYTES).entries()) {
    value += (byte & 0x7f) * 128 ** index;
    if (byte < 0x80) return { value, end: at + index + 1 };
  }
  return null;
}

function readValue(bytes: Buffer, at: number, type: number): { value: number | Buffer; end: number } | null {
  if (type === WIRE.varint) return readVarint(bytes, at);
  if (type === WIRE.delimited) {
    const range = readDelimited(bytes, at);
    return range && { value: bytes.subarray(range.start, range.end), end: range.end };
  }
  if (type !== WIRE.fixed64 && type !== WIRE.fixed32) return null;
  const end = at + (type === WIRE.fixed64 ? 8 : 4);
  return { value: bytes.subarray(at, end), end };
}

/** Returns the fields of a message in their order, or null if it is malformed. */
export function readFields(message: Buffer): ProtobufField[] | null {
  const fields: ProtobufField[] = [];
  for (let at = 0; at < message.length;) {
    const tag = readVarint(message, at);
    const read = tag && readValue(message, tag.end, tag.value % 8);
    if (tag === null || read === null || read.end > message.length) return null;
    fields.push({ number: Math.floor(tag.value / 8), value: read.value });
    at = read.end;
  }
  return fields;
}

export function bytesOfField(fields: readonly ProtobufField[], number: number): Buffer | undefined {
  const value = fields.findLast((field) => field.number === number)?.value;
  return typeof value === 'number' ? undefined : value;
}

/** A missing field is zero. */
export function integerOfField(fields: readonly ProtobufField[], number: number): number {
  const value = fields.findLast((field) => field.number === number)?.value;
  return typeof value === 'number' ? value : 0;
}
