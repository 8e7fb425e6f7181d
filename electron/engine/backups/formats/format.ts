/** The interface of a backup format: how a backup is detected, inspected, restored and counted. */
import type { BackupContext } from '../core/context.ts';
import { levelFailed } from '../core/levels.ts';
import type { StatedBackupTime } from '../names/made-at.ts';
import type { FoundFault } from '../core/fault.ts';
import type { BackupSource, RecognisedBackup } from '../../../contract/restore-test.ts';
import type { CoveredRange } from '../../../contract/point-in-time.ts';
import type { Content } from '../contents/content.ts';
import type { BackupLocation } from '../sources/location.ts';
import type { FilePass } from '../core/file-pass.ts';
import type { StockCommand, StockCommandInputs, StockDump } from '../commands/stock-command.ts';
import type { ServerVersion } from '../core/restored.ts';
import type { BackupSpec } from '../core/spec.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { Chain, ChainSource } from './chain.ts';
import type { CheckVerdict } from '../core/outcome.ts';
import type { ReadTask } from '../core/reading.ts';
import type { BackupInput } from '../core/backup-input.ts';
import type { BackupInspection, InspectedRestore } from '../core/inspection.ts';
import type { OwnedDump, PassOpener } from './dump-pass.ts';

export interface RestoreOptions {
  database?: string | undefined;
  dumpedFrom?: ServerVersion | undefined;
}

export type { BackupInspection };

/** Returns the inspection result for a backup that fails at the `listed` level. */
export function notListed(found: FoundFault, by = 'reading to the end'): BackupInspection {
  return { listed: levelFailed(by, found), intact: null };
}

export interface BackupReader<Input extends BackupInput = string> {
  /** True if the reader takes a stream. Any other reader is given a local file. */
  isSequential?: boolean;
  /** True if the reader needs random access, so a compressed backup must be decompressed first. */
  needsPlainFile?: boolean;
  /**
   * True if `openContent` would otherwise treat this format as a compression layer. Decompression stops at this layer.
   */
  isArchiveLayer?: boolean;
  /**
   * For formats with built-in encryption, tries the password in `context.passwordSecret`. Returns null if it is correct
   * or not required.
   */
  tryPassword?(path: string, context: BackupContext): Promise<FoundFault | null>;
  /** File name suffixes of sidecar files that belong to the backup. */
  beside?: readonly string[];
  /** Returns the creation time recorded in a local directory-format backup. */
  statedTime?(folder: string): StatedBackupTime | undefined;
  /**
   * Returns the result that `inspect` would give if the restore succeeds. Returns null unless the restore verifies
   * every byte anyway.
   */
  preview?(input: Input, context: BackupContext): Promise<BackupInspection | null>;
  /** For incremental formats, returns the earlier backups that this one depends on, or null if there are none. */
  findChain?(
    input: Input,
    source: ChainSource,
    context: BackupContext,
  ): Promise<Chain<BackupReader<Input>> | FoundFault | null>;
  /**
   * Replaces `inspect` and `restore` if the spec has a separate WAL archive. Returns a warning instead if the backup
   * must be read without it.
   */
  readWithWal?(task: ReadTask, path: string): Promise<string | null>;
  inspect(input: Input, context: BackupContext): Promise<BackupInspection>;
  /** For file backups that can be tested without extracting them. The pass returns the same result as `inspect`. */
  stream?(input: Input): FilePass<BackupInspection>;
  /**
   * Throws RestoreFailed if the backup is at fault. Throws InconclusiveError for a local problem or an unsupported
   * backup.
   */
  restore(input: Input, context: BackupContext, options: RestoreOptions): Promise<InspectedRestore>;
}

export interface Marks {
  /** Matched against the first bytes after decompression, decoded as Latin-1. */
  bytes?: RegExp;
  /** Fallback for `bytes`, used only if no format's `bytes` pattern matches. */
  weakBytes?: RegExp;
  /** For a directory-format backup, matches the path of a marker file after the directory's own path. */
  folder?: RegExp;
  /** Replaces `folder` when a check specifies the format explicitly. */
  folderOfCheck?: RegExp;
  /** Matches a directory that counts as a nested backup inside another backup, but not as a standalone backup. */
  folderInside?: RegExp;
  /** Number of directory levels that a check must list. Defaults to all. */
  depth?: number;
  /** Name of the subdirectory in which the tool stores its backups, next to other data. */
  within?: string;
  /** If set, only matching files in the directory belong to the backup. */
  members?: RegExp;
  /**
   * Inside another backup, a marker file name may be a coincidence. A `sure` directory is opened. A `doubtful` one may
   * be an incomplete backup and causes a warning.
   * @param names File names relative to the directory.
   * @param path Path of the directory inside the backup, with a leading and a trailing slash.
   */
  likeness?(names: readonly string[], path: string): 'sure' | 'doubtful' | 'chance';
  /** True if subdirectories that look like other backups are part of this one. */
  ownsInnerFolders?: boolean;
}

interface FormatDescriptor {
  /**
   * Returns a title such as "PostgreSQL 16 dump".
   * @param server Server version recorded in the backup. Empty if unknown.
   */
  title(server: ServerVersionText): string;
  marks: Marks;
  content: Content;
  /**
   * Returns the commands that restore the backup with standard tools: files into `places.folder`, a dump into
   * `places.database`.
   */
  stockCommands(places: StockCommandInputs): StockCommand[];
  /** A compression that is part of the format and is never removed. */
  ownLayer?: string;
  /**
   * True if the raw files are not directly usable. A folder target then receives the restored database or data
   * directory.
   */
  isRestoredFirst?: boolean;
  /**
   * Populates the target folder when extracting the backup is not enough. Returns the name of the single file written,
   * or null for a data directory.
   */
  writeOut?(path: string, into: { folder: string; name: string }, context: BackupContext): Promise<string | null>;
  /** Note for the user about the restored folder, in full sentences. */
  noteOnFolder?: string;
  /** For dumps that are loaded by a database client. `loadedByClient` provides this together with `stockCommands`. */
  stockDump?: (places: StockCommandInputs) => StockDump;
  /** Writes a dump that cannot be streamed, in a form that loads into an empty server. */
  writeAllDatabases?(path: string, file: string, context: BackupContext): Promise<OwnedDump>;
  /** True if the format always dumps a full server, even one with a single database. */
  isWholeServer?: boolean;
  /**
   * For a dump that is streamed into its target. `work` may be called again, with another reader.
   * @throws ExportNeeded
   */
  transfer?<T>(input: BackupInput, context: BackupContext, work: (open: PassOpener) => Promise<T>): Promise<T>;
  /** True if the format's tool may require a password that cannot be detected from the header. */
  mayHavePassword?: boolean;
  /** True if the backup can contain several databases, which `database` selects from. */
  mayHoldDatabases?: boolean;
  /** Reads the source server version and the creation time from the header, if present. */
  origin?(head: Buffer): Promise<{ server: string; madeMs?: number | undefined }>;
}

/**
 * A server version such as "16.4" or "10.11.6-MariaDB", or empty if unknown. Titles use `major` ("16", "9.6") and
 * `series` ("10.11").
 */
export interface ServerVersionText {
  text: string;
  major: string;
  series: string;
}

/** A format in which each backup is one file or one directory. */
export interface FileFormat extends FormatDescriptor, BackupReader {}

/** A format that is read from start to end, so it needs no copy on this laptop. */
export interface SequentialFormat extends FormatDescriptor, BackupReader<BackupInput> {
  isSequential: true;
}

/** A snapshot or backup set. `series` lists the values of `stanza` that select it. */
export interface RepositoryRestorePoint {
  name: string;
  size: number;
  madeMs: number;
  series: readonly string[];
  /** Further values of `stanza` that select it, such as its tags. */
  aliases?: readonly string[];
  /** The host that wrote it. */
  host?: string | undefined;
}

export interface RepositoryListing {
  /** Sorted latest first. A size that is expensive to compute is 0, except for the latest backup. */
  copies: RepositoryRestorePoint[];
  /** Says which newer backup was left out as not the system's. */
  hostNote?: string | undefined;
  /** Version of the source server. */
  version?: string | undefined;
  /** Only set on request, and only for a WAL archive that can be read. */
  coverage?: CoveredRange[] | undefined;
}

/** A format that stores all backups in one repository, which its own tool lists and restores. */
export interface RepositoryFormat extends FormatDescriptor {
  repository: {
    /** For example, "restic repository". */
    title: string;
    /** True if the repository has a password, unless it opens without one. It needs no `cipher.answer`. */
    isAlwaysEncrypted: boolean;
    /**
     * True if the tool can read through rclone. Other remote repositories are downloaded in full for a restore test.
     */
    readsRemotes?: boolean;
    /** Returns true if the standard commands read this location directly, although Blackstart downloads it. */
    isReadInPlace?(at: string, endpoint: string | undefined, evidence: BackupFacts): boolean;
    /** Returns the files whose content `copies` reads. For all other files it needs only names and sizes. */
    indexOf?(paths: readonly string[]): string[];
    /** Returns the few marker paths that identify a local repository, which avoids listing millions of files. */
    marksIn(path: string): string[];
    /**
     * Returns what can be determined without running the tool.
     * @param marks The files that match `marks.folder`.
     */
    look?(
      source: BackupSource,
      marks: readonly string[],
      place: BackupLocation,
      context: BackupContext,
    ): Promise<Pick<RecognisedBackup, 'source' | 'cipher' | 'other_stanzas'>>;
    /** Lists the backups of `stanza`, or all backups. Returns a verdict with the reason if listing fails. */
    copies(spec: BackupSpec, context: BackupContext): Promise<RepositoryListing | CheckVerdict>;
    /** Reads the latest backup, or the one in `restore.set`. Returns a verdict if there is nothing to read. */
    read(task: ReadTask): Promise<CheckVerdict | null>;
  };
}

export type Format = FileFormat | RepositoryFormat;

/** Builds an `origin` function that takes the version from the first capture group of `pattern`. */
export const originBy =
  (pattern: RegExp): NonNullable<FormatDescriptor['origin']> =>
  async (head) => ({ server: pattern.exec(head.toString('latin1'))?.[1] ?? '' });
