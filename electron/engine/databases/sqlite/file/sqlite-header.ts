/**
 * Validates the first page of an SQLite file before it is opened. See "Database File Format", section 1.3, in the
 * SQLite documentation.
 */
import { existsSync, fstatSync, openSync, readSync } from 'node:fs';
import { withFile } from '../../../base/files/file-access.ts';
import { faultTruncated, faultCorrupt, type FoundFault } from '../../../backups/core/fault.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import type { FileVersion } from '../../../backups/core/measured-content.ts';
import { fileVersionOf } from '../file-version.ts';

const MAGIC = 'SQLite format 3\0';
const HEADER_BYTES = 100;
/**
 * Valid b-tree page types for the first page. Encryption that leaves the header in plain text still changes this byte.
 */
const ROOT_PAGES: ReadonlySet<number> = new Set([2, 5, 10, 13]);
const ENCRYPTED =
  'The file is encrypted and was not checked. If the application encrypts it, for example with SQLCipher, create the backup with "sqlcipher_export". If it was not encrypted intentionally, this may indicate an attack.';
/** Number of bytes sampled to distinguish encryption from corruption. */
const SAMPLE_BYTES = 16 * 1024;
/** A read version above 2 means that an SQLite fork with its own file format wrote the file. */
const LATEST_READ_VERSION = 2;

/**
 * Returns the fault if the file is not a complete database, or null.
 * Throws InconclusiveError `encrypted` or `unsupported` if the file cannot be read locally, even though it may be
 * intact.
 */
export function checkSqliteHeader(path: string): FoundFault | null {
  const { bytes, size } = firstBytes(path);
  const isSqlite = bytes.toString('latin1', 0, MAGIC.length) === MAGIC;
  if (bytes.every((byte) => byte === 0))
    return faultCorrupt('the file contains only zeros: it was allocated but never written');
  if (!(isSqlite && ROOT_PAGES.has(bytes[HEADER_BYTES] ?? 0)) && looksEncrypted(bytes.subarray(HEADER_BYTES), size))
    throw new InconclusiveError('encrypted', ENCRYPTED);
  if (!isSqlite) return faultCorrupt('the file is not an SQLite database: it does not start with "SQLite format 3"');
  if ((bytes[19] ?? 0) > LATEST_READ_VERSION)
    throw new InconclusiveError(
      'unsupported',
      'This SQLite database uses a newer file format that is not supported. Create the backup as an SQL dump (".dump").',
    );
  return existsSync(`${path}-wal`) || existsSync(`${path}-journal`) ? null : missingPages(bytes, size);
}

/** In WAL mode, recent changes stay in the `-wal` file while a process has the database open. */
export const usesWriteAheadLog = (path: string): boolean => firstBytes(path).bytes[18] === 2;

export const readFileVersion = (path: string): FileVersion => fileVersionOf(firstBytes(path).bytes);

/** The page count in the header is only valid if the change counter equals the version-valid-for number. */
function missingPages(header: Buffer, size: number): FoundFault | null {
  const written = header.readUInt16BE(16);
  const pageSize = written === 1 ? 65_536 : written;
  const pages = header.readUInt32BE(24) === header.readUInt32BE(92) ? header.readUInt32BE(28) : 0;
  return size >= pages * pageSize
    ? null
    : faultTruncated(`the file is truncated: it has ${Math.floor(size / pageSize)} of ${pages} database pages`);
}

/**
 * Encrypted files consist of full pages with uniformly distributed bytes. In a chi-squared test with 255 degrees of
 * freedom, random data stays below 400.
 */
function looksEncrypted(bytes: Buffer, size: number): boolean {
  if (size % 512 !== 0 || bytes.length < 400) return false;
  const counts = new Array<number>(256).fill(0);
  for (const byte of bytes) counts[byte] = (counts[byte] ?? 0) + 1;
  const expected = bytes.length / 256;
  return counts.reduce((sum, count) => sum + (count - expected) ** 2 / expected, 0) < 400;
}

/** Pads with zeros if the file is shorter. */
function firstBytes(path: string): { bytes: Buffer; size: number } {
  return withFile(openSync(path, 'r'), (file) => {
    const { size } = fstatSync(file);
    const bytes = Buffer.alloc(Math.max(HEADER_BYTES + 1, Math.min(size, SAMPLE_BYTES)));
    readSync(file, bytes, 0, bytes.length, 0);
    return { bytes, size };
  });
}
