/** Reads the metadata of a physical backup and checks its integrity without starting a server. */
import { countOf, formatBytes } from '../../../../contract/wording.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { FaultError } from '../../../backups/core/fault.ts';
import { levelVerified, type LevelResult, levelUnverified } from '../../../backups/core/ladder.ts';
import { ManifestCheck } from './backup-manifest.ts';
import { type DataFileReader, type DataPiece, readDataFiles } from './data-files.ts';
import { parseBackupLabel } from './backup-label.ts';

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
