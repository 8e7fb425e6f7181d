/** Parses the header of a pg_dump archive. See ReadHead in pg_backup_archiver.c. */
import type { ArchiveBytes } from './archive-bytes.ts';
import { CorruptDump, UnknownLayout } from './dump-item.ts';

export type BlockCompression = 'none' | 'zlib' | 'lz4' | 'zstd';

export interface ArchiveHead {
  /** Minor archive version (1.x). PostgreSQL 8 writes 10, and PostgreSQL 17 writes 16. */
  version: number;
  /** Size of a file offset in bytes. */
  offsetSize: number;
  kind: 'custom' | 'files';
  compression: BlockCompression;
  /** Local time on the host that ran pg_dump. The time zone is not recorded. */
  madeAt: Date | null;
  database: string | null;
  /** Source server version. */
  server: string | null;
}

export const OLDEST_ARCHIVE_MINOR = 10;
export const LATEST_ARCHIVE_MINOR = 16;
const COMPRESSIONS = ['none', 'zlib', 'lz4', 'zstd'] as const;

/**
 * Returns null if the input is not a pg_dump archive. Throws UnknownLayout for an unsupported version.
 * @param layout Overrides the version declared in the archive.
 */
export async function readArchiveHead(bytes: ArchiveBytes, layout?: number): Promise<ArchiveHead | null> {
  if ((await bytes.peek(5)).toString('latin1') !== 'PGDMP') return null;
  await bytes.take(5);
  const major = await bytes.takeByte();
  const stated = await bytes.takeByte();
  if (major !== 1 || stated > LATEST_ARCHIVE_MINOR)
    throw new UnknownLayout(
      `The dump format is too new for this version of Blackstart (archive version ${major}.${stated}). Upgrade Blackstart, or restore the dump with a matching pg_restore.`,
    );
  if (stated < OLDEST_ARCHIVE_MINOR)
    throw new UnknownLayout(
      `Dumps from before 2005 are not supported (archive version ${major}.${stated}). Restore this dump with pg_restore.`,
    );
  const version = layout ?? stated;
  await bytes.takeByte(); // Revision.
  bytes.intSize = await bytes.takeByte();
  const offsetSize = await bytes.takeByte();
  const format = await bytes.takeByte();
  if (![4, 8].includes(bytes.intSize) || ![4, 8].includes(offsetSize) || ![1, 3, 5].includes(format))
    throw new CorruptDump('the dump header is corrupt');
  const compression =
    version >= 15 ? COMPRESSIONS[await bytes.takeByte()] : (await bytes.takeInt()) === 0 ? 'none' : 'zlib';
  if (compression === undefined) throw new CorruptDump('the dump header is corrupt: unknown compression method');
  const madeAt = await readLocalTime(bytes);
  const database = await bytes.takeText();
  const server = await bytes.takeText();
  await bytes.takeText(); // The version of pg_dump is not needed.
  return {
    version,
    offsetSize,
    kind: format === 1 ? 'custom' : 'files',
    compression,
    madeAt,
    database: database?.toString() ?? null,
    server: server?.toString() ?? null,
  };
}

/** The fields follow C's `struct tm`: years since 1900, a zero-based month, and the DST flag last. */
async function readLocalTime(bytes: ArchiveBytes): Promise<Date | null> {
  const fields: number[] = [];
  for (let count = 0; count < 7; count += 1) fields.push(await bytes.takeInt());
  const [second = 0, minute = 0, hour = 0, day = 0, month = 0, year = 0] = fields;
  const at = new Date(1900 + year, month, day, hour, minute, second);
  return year < 100 || Number.isNaN(at.getTime()) || at.getDate() !== day ? null : at;
}
