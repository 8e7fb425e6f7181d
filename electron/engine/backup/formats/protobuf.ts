/** The little of Protocol Buffers that the entries of etcd and Vault need. Source: protobuf.dev, "Encoding". */

/** Bytes that have their length before them. @returns where they lie, perhaps beyond `bytes`; null if the length is not whole */
export function readDelimited(bytes: Buffer, at: number): { start: number; end: number } | null {
  let length = 0;
  for (const [index, byte] of bytes.subarray(at, at + 8).entries()) {
    length += (byte & 0x7f) * 128 ** index;
    if (byte < 0x80) return { start: at + index + 1, end: at + index + 1 + length };
  }
  return null;
}

const FIRST_FIELD_DELIMITED = 0x0a;

/** Both programs write the key of an entry as its first field. @returns null when there is none */
export function readEntryKey(entry: Buffer): Buffer | null {
  const key = entry[0] === FIRST_FIELD_DELIMITED ? readDelimited(entry, 1) : null;
  return key === null || key.end > entry.length ? null : entry.subarray(key.start, key.end);
}
