/** Reads the metadata of a physical backup and checks its integrity without starting a server. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { countOf, formatBytes } from '../../../../contract/wording.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { FaultError } from '../../../backups/core/fault.ts';
import { levelVerified, type LevelResult, levelUnverified } from '../../../backups/core/levels.ts';
import { type DataFileReader, type DataPiece, readDataFiles } from './data-files.ts';
import { parseBackupLabel } from './backup-label.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { toDisplayName } from '../../../backups/contents/count-tables.ts';
import { Crc32c } from '../../../backups/core/crc.ts';

const CONTROL_FILE = 'global/pg_control';
const METADATA_FILES = new Set(['PG_VERSION', 'backup_label', CONTROL_FILE]);
const CONTROL_BYTES = 8192;
/** Values of `DBState` in pg_control.h. */
const SHUT_DOWN = 1;
const SHUT_DOWN_AS_STANDBY = 2;
const IN_PRODUCTION = 6;

export interface DataFolderFacts {
  major: number;
  /** Name of the version-specific subdirectory in each tablespace. */
  tablespaceFolder: string;
  /** The WAL segment at which recovery of a base backup starts, or null for a plain copy of the data directory. */
  firstSegment: string | null;
  isIncrement: boolean;
  /** True if the files were copied from a running server that was not in backup mode. */
  isUnannounced: boolean;
  /**
   * Time of the checkpoint at backup start or server shutdown. Null if the checkpoint may be much older than the
   * backup.
   */
  madeMs: number | null;
}

export interface InspectedDataFiles extends DataFolderFacts {
  size: number;
  ownSegments: string[];
  detail: string;
  intact: LevelResult;
}

/** Captures the small metadata files of a data directory while all files are read. */
export class MetadataFiles {
  readonly #chunks = new Map<string, Buffer[]>();

  /** Returns a reader that also forwards every file to `next`. */
  before(next: DataFileReader): DataFileReader {
    return (name, size) => {
      const take = next(name, size);
      if (!METADATA_FILES.has(name) || size > CONTROL_BYTES) return take;
      const chunks: Buffer[] = [];
      this.#chunks.set(name, chunks);
      return (chunk) => {
        chunks.push(Buffer.from(chunk));
        take?.(chunk);
      };
    };
  }

  /** Throws FaultError if the metadata is corrupt. */
  facts(): DataFolderFacts {
    const [version, label, control] = [...METADATA_FILES].map((name) => Buffer.concat(this.#chunks.get(name) ?? []));
    const major = Number(/^(\d{1,2})(?:\.\d)?\s*$/u.exec(version?.toString() ?? '')?.[1]);
    if (Number.isNaN(major)) throw new FaultError('PG_VERSION is missing or corrupt');
    if (control?.length !== CONTROL_BYTES) throw new FaultError(`${CONTROL_FILE} is missing or corrupt`);
    const parsed = parseBackupLabel(label?.toString() ?? '');
    const firstSegment = parsed?.firstSegment ?? null;
    if (firstSegment === null && this.#chunks.has('backup_label')) throw new FaultError('backup_label is corrupt');
    // The offsets of these pg_control fields have not changed since PostgreSQL 9.
    const catalog = control.readUInt32LE(12);
    const state = control.readUInt32LE(16);
    const seconds = control.readUInt32LE(24);
    const isDated = state === SHUT_DOWN || (state === IN_PRODUCTION && firstSegment !== null);
    return {
      major,
      tablespaceFolder: `PG_${major}_${catalog}`,
      firstSegment,
      isIncrement: parsed?.parent != null,
      isUnannounced: firstSegment === null && state !== SHUT_DOWN && state !== SHUT_DOWN_AS_STANDBY,
      madeMs: isDated ? seconds * 1000 : null,
    };
  }
}

/**
 * Throws FaultError if the backup is corrupt.
 * @param manifestPath Null if the backup has no manifest.
 */
export async function inspectDataFiles(
  pieces: readonly DataPiece[],
  manifestPath: string | null,
  context: BackupContext,
): Promise<InspectedDataFiles> {
  const manifest = manifestPath === null ? null : new ManifestCheck(manifestPath);
  const telling = new MetadataFiles();
  const ownSegments: string[] = [];
  let files = 0;
  let size = 0;
  const isChecksummed = await readDataFiles(
    pieces,
    context,
    telling.before((name, bytes) => {
      files = files + 1;
      size = size + bytes;
      if (name.startsWith('pg_wal/')) ownSegments.push(name.slice('pg_wal/'.length));
      return manifest?.read(name, bytes) ?? null;
    }),
  );
  const facts = telling.facts();
  manifest?.finish();
  return {
    ...facts,
    size,
    ownSegments,
    detail: `PostgreSQL ${facts.major}, ${countOf(files, 'data file', 'data files')}, ${formatBytes(size)}`,
    intact:
      manifest?.hasChecksums === true
        ? levelVerified('backup_manifest', `all ${manifest.count} files match their checksums`)
        : isChecksummed
          ? levelVerified('the compression', 'all compressed archives match their checksums')
          : levelUnverified('the format', 'the backup has no manifest with file checksums; set `sums`'),
  };
}

const Entry = z.object({
  Path: z.string().optional(), // Non-UTF-8 names use a different field and are never data files.
  Size: z.int(),
  'Checksum-Algorithm': z.enum(['CRC32C', 'SHA224', 'SHA256', 'SHA384', 'SHA512']).optional(),
  Checksum: z.string().optional(),
});
const Manifest = z.object({ Files: z.array(Entry), 'Manifest-Checksum': z.string() });

/** These files can be modified after the manifest is written. */
const MAY_CHANGE = /^(?:postgresql\.auto\.conf|(?:standby|recovery)\.signal|tablespace_map)$/u;

/**
 * Verifies data files against `backup_manifest` as they are read. Before PostgreSQL 18, pg_verifybackup does not
 * support tar archives. See "Backup Manifest Format" in the PostgreSQL manual.
 */
export class ManifestCheck {
  /** True if the manifest has a checksum for each file, not just a size. */
  readonly hasChecksums: boolean;
  readonly count: number;
  readonly #unseen: Map<string, z.infer<typeof Entry>>;
  #changed: string | null = null;

  /** Throws FaultError if the manifest is corrupt. */
  constructor(path: string) {
    const bytes = readFileSync(path);
    const manifest = Manifest.safeParse(parseJson(bytes.toString('utf8'))).data;
    const summed = bytes.subarray(0, bytes.lastIndexOf('\n', -2) + 1);
    if (manifest?.['Manifest-Checksum'] !== createHash('sha256').update(summed).digest('hex'))
      throw new FaultError('backup_manifest is corrupt or truncated');
    const files = manifest.Files.filter(({ Path }) => Path !== undefined && !MAY_CHANGE.test(Path));
    this.#unseen = new Map(files.map((entry) => [entry.Path ?? '', entry]));
    this.count = files.length;
    this.hasChecksums = files.every(({ Checksum }) => Checksum !== undefined);
  }

  readonly read: DataFileReader = (name, size) => {
    const entry = this.#unseen.get(name);
    this.#unseen.delete(name);
    if (entry === undefined) return null;
    if (entry.Size !== size) this.#changed ??= name;
    const algorithm = entry['Checksum-Algorithm'];
    if (algorithm === undefined || this.#changed !== null) return null;
    const sum = algorithm === 'CRC32C' ? new Crc32c() : createHash(algorithm);
    let left = size;
    return (chunk) => {
      sum.update(chunk);
      left -= chunk.length;
      if (left > 0 || chunk.length === 0) return;
      // The CRC is stored in the source server's native byte order.
      const found = sum instanceof Crc32c ? Buffer.from(sum.base64(), 'base64') : sum.digest();
      const spellings = [found.toString('hex'), ...(sum instanceof Crc32c ? [found.reverse().toString('hex')] : [])];
      if (!spellings.includes(entry.Checksum ?? '')) this.#changed ??= name;
    };
  };

  /** Call after all files have been read. Throws FaultError if a file differs or is missing. */
  finish(): void {
    if (this.#changed !== null)
      throw new FaultError(`${toDisplayName(this.#changed)} is corrupt: it does not match backup_manifest`);
    const [missing] = this.#unseen.keys();
    if (missing !== undefined)
      throw new FaultError(`${toDisplayName(missing)} is listed in backup_manifest but is missing`);
  }
}
