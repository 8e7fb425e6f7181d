/**
 * A structure check requests byte ranges in ascending order, so the same code works on streams and files. It receives a
 * short buffer at the end of the file, or null if the stream has already passed the range.
 */

export interface ByteRange {
  at: number;
  length: number;
}

export type RangeReader<Result> = Generator<ByteRange, Result, Buffer | null>;

export interface Structure {
  flaw: 'truncated' | 'malformed' | 'failed-search' | null;
  refersTo?: string[];
}

/**
 * @param head the first `HEAD_LENGTH` bytes
 * @param size null while a compressed file is still being read
 */
export type StructureCheck = (head: Buffer, size: number | null) => RangeReader<Structure>;

export const HEAD_LENGTH = 4096;

export function* isShorterThan(length: number): RangeReader<boolean> {
  return length > 0 && (yield { at: length - 1, length: 1 })?.length === 0;
}

export const truncatedIf = (isTruncated: boolean): Structure => ({ flaw: isTruncated ? 'truncated' : null });

/** Creates a check for a format that has an end marker in its last bytes. */
export const endsWith = (marker: string): StructureCheck =>
  function* (head, size) {
    if (size === null) return { flaw: null };
    const at = Math.max(head.length, size - HEAD_LENGTH);
    const rest = at < size ? yield { at, length: size - at } : Buffer.alloc(0);
    if (rest === null) return { flaw: null };
    const tail = at === head.length ? Buffer.concat([head, rest]) : rest;
    return truncatedIf(!tail.includes(marker, 0, 'latin1'));
  };
