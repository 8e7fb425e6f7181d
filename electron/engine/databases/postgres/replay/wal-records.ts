/**
 * Reads the timestamps in a WAL segment. pg_waldump does not print those of checkpoints and restore points, which are
 * the only evidence of how far the archive of an idle database reaches. See xlogrecord.h in the PostgreSQL source.
 */
import { Crc32c } from '../../../backups/core/crc.ts';

export interface WalSegment {
  size: number;
  /** Position of the last complete record, or null if no record starts in this segment. */
  lastLsn: number | null;
  /** Position of the last record that starts in an earlier segment. */
  previousLsn: number | null;
  times: { lsn: number; at: number }[];
  /** The times of commits and aborts. */
  transactions: { lsn: number; at: number }[];
  /** Position of the last record that removes the files of a database. */
  lastDropLsn: number | null;
}

const LONG_PAGE_HEADER = 40;
const PAGE_HEADER = 24;
const RECORD_HEADER = 24;
const XLOG = 0;
const TRANSACTION = 1;
const DATABASE = 4;
/** The record that drops a database got a new number in PostgreSQL 15, whose WAL has this magic number. */
const MAGIC_OF_15 = 0xd110;
const CHECKPOINTS = [0x00, 0x10];
const RESTORE_POINT_AND_PROMOTION = [0x70, 0x90];
const COMMITS_AND_ABORTS = [0x00, 0x20, 0x30, 0x40];
/** Header lengths of the replication origin and the top-level transaction id. */
const SKIPPED_HEADERS: Readonly<Record<number, number>> = { 253: 3, 252: 5 };
const POSTGRES_EPOCH_MS = Date.UTC(2000, 0, 1);

const aligned = (length: number): number => Math.ceil(length / 8) * 8;
const lsnAt = (bytes: Buffer, offset: number): number => Number(bytes.readBigUInt64LE(offset));

/** The second byte of the WAL magic number is 0xD0 or 0xD1 in every version. */
export const hasWalMagic = (head: Buffer): boolean => head[1] === 0xd0 || head[1] === 0xd1;

/** Returns null unless this is a complete segment. Reading stops at the first invalid record. */
export function parseWalSegment(bytes: Buffer): WalSegment | null {
  if (bytes.length < LONG_PAGE_HEADER || !hasWalMagic(bytes)) return null;
  const start = lsnAt(bytes, 8);
  const size = bytes.readUInt32LE(32);
  const page = bytes.readUInt32LE(36);
  if (size !== bytes.length || page < 1024 || size % page !== 0) return null;
  const stream = withoutPageHeaders(bytes, start, page);
  const lsnOf = (offset: number): number => {
    const shifted = offset + LONG_PAGE_HEADER - PAGE_HEADER;
    return start + shifted + PAGE_HEADER * (1 + Math.floor(shifted / (page - PAGE_HEADER)));
  };
  const segment: WalSegment = {
    size,
    lastLsn: null,
    previousLsn: null,
    times: [],
    transactions: [],
    lastDropLsn: null,
  };
  const drop = bytes.readUInt16LE(0) < MAGIC_OF_15 ? 0x10 : 0x20;
  // The segment may start with the rest of a record from the previous one.
  for (let offset = aligned(bytes.readUInt32LE(16)); offset + RECORD_HEADER <= stream.length;) {
    const length = stream.readUInt32LE(offset);
    const isLinked = segment.lastLsn === null || lsnAt(stream, offset + 8) === segment.lastLsn;
    if (length < RECORD_HEADER || offset + length > stream.length || !isLinked) break;
    const record = stream.subarray(offset, offset + length);
    const at = timeOf(record);
    if (at !== null && !matchesChecksum(record)) break;
    segment.lastLsn = lsnOf(offset);
    segment.previousLsn ??= lsnAt(record, 8);
    if (at !== null) segment.times.push({ lsn: segment.lastLsn, at });
    if (at !== null && record[17] === TRANSACTION) segment.transactions.push({ lsn: segment.lastLsn, at });
    if (record[17] === DATABASE && (record.readUInt8(16) & 0xf0) === drop) segment.lastDropLsn = segment.lastLsn;
    offset += aligned(length);
  }
  return segment;
}

/** A page with another address is unused, or left over from a recycled file. */
function withoutPageHeaders(bytes: Buffer, start: number, page: number): Buffer {
  const parts = [bytes.subarray(LONG_PAGE_HEADER, page)];
  for (let at = page; at < bytes.length && lsnAt(bytes, at + 8) === start + at; at += page)
    parts.push(bytes.subarray(at + PAGE_HEADER, at + page));
  return Buffer.concat(parts);
}

function timeOf(record: Buffer): number | null {
  const info = record.readUInt8(16) & 0xf0;
  const manager = record.readUInt8(17);
  const isCheckpoint = manager === XLOG && CHECKPOINTS.includes(info);
  const startsWithTime =
    (manager === XLOG && RESTORE_POINT_AND_PROMOTION.includes(info)) ||
    (manager === TRANSACTION && COMMITS_AND_ABORTS.includes(info & 0x70));
  const data = isCheckpoint || startsWithTime ? mainDataOf(record) : null;
  if (data === null || data.length < (isCheckpoint ? 24 : 8)) return null;
  // A checkpoint has grown over the versions, but only before its time field.
  const at = isCheckpoint
    ? Number(data.readBigInt64LE(data.length - 24)) * 1000
    : POSTGRES_EPOCH_MS + Number(data.readBigInt64LE(0) / 1000n);
  return at > POSTGRES_EPOCH_MS && at < Date.UTC(9999, 0) ? at : null;
}

/** Only for records without block references. */
function mainDataOf(record: Buffer): Buffer | null {
  let offset = RECORD_HEADER;
  for (let skipped; (skipped = SKIPPED_HEADERS[record[offset] ?? 0]) !== undefined;) offset += skipped;
  const lengthBytes = record[offset] === 255 ? 1 : record[offset] === 254 ? 4 : null;
  return lengthBytes === null ? null : record.subarray(offset + 1 + lengthBytes);
}

function matchesChecksum(record: Buffer): boolean {
  const sum = new Crc32c();
  sum.update(record.subarray(RECORD_HEADER));
  sum.update(record.subarray(0, 20));
  return Buffer.from(sum.base64(), 'base64').readUInt32BE() === record.readUInt32LE(20);
}
