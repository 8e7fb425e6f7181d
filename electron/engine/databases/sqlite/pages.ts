/**
 * Reads the pages of a live SQLite database without opening it, because a client would take locks and create files.
 * See "Database File Format", sections 1 and 4. Whatever is not valid raises a RangeError.
 */
import type { FileVersion } from '../../backups/core/measured-content.ts';
import type { DatabaseFile } from '../measuring.ts';
import { fileVersionOf } from './file-version.ts';

const MEBIBYTE = 1024 ** 2;
/** A smaller file is read in one request, and all its rows are counted. */
const WHOLE_FILE_BYTES = 4 * MEBIBYTE;
const MAX_LOG_BYTES = 64 * MEBIBYTE;
const MAX_SAMPLED_BYTES = 32 * MEBIBYTE;
const LOG_HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;
const ENCODINGS: Readonly<Record<number, string>> = { 2: 'utf-16le', 3: 'utf-16be' };

export interface Pages {
  /** True if every page is in memory. */
  isComplete: boolean;
  usableBytes: number;
  encoding: string;
  fileVersion: FileVersion;
  isExhausted(): boolean;
  read(numbers: readonly number[]): Promise<Buffer[]>;
  /** The database file by itself. Unset if the log has no commits. */
  withoutLog?: Pages;
}

/** Returns the latest committed version of each page. Frames from before a reset of the log have another salt. */
function pagesInLog(log: Buffer, pageBytes: number): Map<number, Buffer> {
  const committed = new Map<number, Buffer>();
  const pending = new Map<number, Buffer>();
  const frameBytes = FRAME_HEADER_BYTES + pageBytes;
  for (let at = LOG_HEADER_BYTES; at + frameBytes <= log.length; at += frameBytes) {
    if (!hasCurrentSalt(log, at)) break;
    pending.set(log.readUInt32BE(at), log.subarray(at + FRAME_HEADER_BYTES, at + frameBytes));
    if (log.readUInt32BE(at + 4) === 0) continue;
    for (const [number, page] of pending) committed.set(number, page);
    pending.clear();
  }
  return committed;
}

const hasCurrentSalt = (log: Buffer, frame: number): boolean =>
  log.subarray(frame + 8, frame + 16).equals(log.subarray(16, 24));

/** A log keeps its largest size, so it is read only up to its last current frame. Returns null if that is too far. */
async function readLog(file: DatabaseFile, pageBytes: number): Promise<Buffer | null> {
  const frameBytes = FRAME_HEADER_BYTES + pageBytes;
  let log = Buffer.alloc(0);
  for (let block = 0; log.length < MAX_LOG_BYTES; block += 1) {
    const part = await file.read('-wal', WHOLE_FILE_BYTES, [block]);
    log = Buffer.concat([log, part]);
    const frames = Math.floor((log.length - LOG_HEADER_BYTES) / frameBytes);
    if (part.length < WHOLE_FILE_BYTES || !hasCurrentSalt(log, LOG_HEADER_BYTES + (frames - 1) * frameBytes))
      return log;
  }
  return null;
}

/** Returns null if the write-ahead log is too large. */
export async function openPages(file: DatabaseFile, size: number): Promise<Pages | null> {
  const isComplete = size <= WHOLE_FILE_BYTES;
  const start = await file.read('', isComplete ? WHOLE_FILE_BYTES : 65_536, [0]);
  const pageBytes = start.readUInt16BE(16) === 1 ? 65_536 : start.readUInt16BE(16);
  if (start.toString('latin1', 0, 16) !== 'SQLite format 3\0' || pageBytes < 512)
    throw new RangeError('The header is not valid.');
  const log = await readLog(file, pageBytes);
  if (log === null) return null;
  const logged = pagesInLog(log, pageBytes);
  const known = new Map<number, Buffer>();
  const count = Math.ceil(size / pageBytes) + logged.size;
  for (let number = 1; number * pageBytes <= start.length; number += 1) {
    known.set(number, start.subarray((number - 1) * pageBytes, number * pageBytes));
  }
  let sampledBytes = 0;
  let visits = 0;
  const withPages = (newer: ReadonlyMap<number, Buffer>): Pages => ({
    isComplete,
    fileVersion: fileVersionOf(start),
    usableBytes: pageBytes - start.readUInt8(20),
    encoding: ENCODINGS[(newer.get(1) ?? known.get(1))?.readUInt32BE(56) ?? 0] ?? 'utf-8',
    isExhausted: () => sampledBytes > MAX_SAMPLED_BYTES,
    async read(numbers) {
      visits += numbers.length;
      if (visits > 4 * count || sampledBytes > 2 * MAX_SAMPLED_BYTES || numbers.includes(0))
        throw new RangeError('The pages do not form a tree.');
      const unread = numbers.filter((number) => !newer.has(number) && !known.has(number));
      if (unread.length * pageBytes > 2 * WHOLE_FILE_BYTES) throw new RangeError('The schema is too large.');
      if (unread.length > 0) {
        sampledBytes += unread.length * pageBytes;
        const bytes = await file.read(
          '',
          pageBytes,
          unread.map((number) => number - 1),
        );
        if (bytes.length !== unread.length * pageBytes) throw new RangeError('A page is missing.');
        for (const [index, number] of unread.entries())
          known.set(number, bytes.subarray(index * pageBytes, (index + 1) * pageBytes));
      }
      return numbers.flatMap((number) => newer.get(number) ?? known.get(number) ?? []);
    },
  });
  return { ...withPages(logged), ...(logged.size > 0 && { withoutLog: withPages(new Map()) }) };
}
