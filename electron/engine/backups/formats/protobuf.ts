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
