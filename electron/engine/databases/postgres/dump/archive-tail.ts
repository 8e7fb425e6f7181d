/** Checks the bytes after the last data block of a custom-format archive. pg_restore never reads them. */
import type { ArchiveBytes } from './archive-bytes.ts';
import type { ArchiveEntry } from './archive-contents.ts';
import { DataLost } from './dump-item.ts';

const HEADER = Buffer.from('PGDMP\u0001', 'latin1');

export const secondDump = (): DataLost =>
  new DataLost('the file contains two dumps, and pg_restore reads only the first: store each dump in a separate file');

/**
 * When it finishes, pg_dump seeks back and rewrites the table of contents with the data offsets. If the file is in
 * append mode, that copy is appended instead. This happens with `>>` in every version, and with `>` since version 16.
 * @param contentsBytes Length of the first table of contents.
 * @returns The number of trailing bytes that are not an appended table of contents.
 */
export async function readArchiveTail(
  bytes: ArchiveBytes,
  entries: readonly ArchiveEntry[],
  contentsBytes: number,
): Promise<number> {
  const startsAsContents = (await bytes.peekInt()) === entries.length;
  let length = 0;
  let overlap: Buffer = Buffer.alloc(0);
  for await (const chunk of bytes.rest()) {
    const joined = Buffer.concat([overlap, chunk]);
    if (joined.includes(HEADER)) throw secondDump();
    overlap = joined.subarray(1 - HEADER.length);
    length += chunk.length;
  }
  // In the second copy, pg_dump 18 seeks past the SQL of planner statistics instead of writing it.
  const skipped = entries
    .filter(({ type }) => type === 'STATISTICS DATA')
    .reduce((sum, { sql }) => sum + 1 + bytes.intSize + sql.length, 0);
  return startsAsContents && [contentsBytes, contentsBytes - skipped].includes(length) ? 0 : length;
}
