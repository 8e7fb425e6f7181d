/** What a kind of backup says of itself: how it is recognised, inspected, restored and counted. */
import type { BackupContext } from '../core/context.ts';
import { type LevelResult, levelFailed } from '../core/ladder.ts';
import type { StatedBackupTime } from '../names/made-at.ts';
import type { FoundFault } from '../core/fault.ts';
import type { BackupSource, RecognisedBackup } from '../../../contract/prove.ts';
import type { Content } from '../contents/content.ts';
import type { Place } from '../sources/place.ts';
import type { FilePass } from '../core/file-pass.ts';
import type { StockDump } from '../stock/load-commands.ts';
import type { StockCommand, StockPlaces } from '../stock/stock-command.ts';
import type { ServerVersion, RestoredBackup } from '../core/restored.ts';
import type { BackupSpec } from '../core/spec.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { Chain, ChainSource } from './chain.ts';
import type { Verdict } from '../core/outcome.ts';
import type { ReadTask } from '../core/reading.ts';

export interface RestoreOptions {
  database?: string | undefined;
  dumpedFrom?: ServerVersion | undefined;
}

export interface BackupInspection {
  listed: LevelResult;
  /** What the format itself says of its bytes; null when listing failed already. */
  intact: LevelResult | null;
  facts?: BackupFacts;
  /** The server that it was made of, as far as it says. */
  dumpedFrom?: ServerVersion;
  /** Bytes that a restore writes, where they are more than the backup has. */
  restoredSize?: number;
  /** When it was made, where the backup itself says so; it stands before its name and its file's time. */
  madeAt?: StatedBackupTime;
}

/** A backup that fails at the proof level `listed`. */
export function notListed(found: FoundFault, by = 'reading to the end'): BackupInspection {
  return { listed: levelFailed(by, found), intact: null };
}

export interface BackupReader {
  /** Whether it reads in a file back and forth, so that a compressed backup is unpacked for it first. */
  needsPlainFile?: boolean;
  /** It is what `openContent` would otherwise open as a compression, so unpacking stops before it. */
  isArchiveLayer?: boolean;
  /** Of a format with a password of its own, which `context.passwordSecret` names. @returns null if it opens, or has none */
  tryPassword?(path: string, context: BackupContext): Promise<FoundFault | null>;
  /** How the names of files end that lie beside the backup and belong to it. */
  beside?: readonly string[];
  /** Of a folder of this laptop that is one backup: when it says that it was made. */
  statedTime?(folder: string): StatedBackupTime | undefined;
  /** What `inspect` would find if the restore succeeds, for a backup of which the restore checks every byte anyway; else null. */
  preview?(path: string, context: BackupContext): Promise<BackupInspection | null>;
  /** Of a format with increments: the earlier backups that this one needs. @returns null if it needs none */
  findChain?(
    path: string,
    source: ChainSource,
    context: BackupContext,
  ): Promise<Chain<BackupReader> | FoundFault | null>;
  inspect(path: string, context: BackupContext): Promise<BackupInspection>;
  /** Of a backup of files that can be proven without writing them. Its pass finds what `inspect` would. */
  stream?(path: string): FilePass<BackupInspection>;
  /** @throws RestoreFailed when the backup is to blame, InconclusiveError when this laptop is, or when this version restores no such backup */
  restore(path: string, context: BackupContext, options: RestoreOptions): Promise<RestoredBackup>;
}

/** Names of roles have one character a byte, since their encoding is the dump's. */
export interface OwnedDump {
  form: 'archive' | 'sql' | 'folder';
  /** Where the dump names it. */
  database: string | null;
  encoding: string | null;
  /** Those that it names, each with the words of CREATE ROLE that let it log in as before, if the dump has them. */
  roles: ReadonlyMap<string, string>;
  /** Of most tables; null for a dump that was made without owners. */
  mainOwner: string | null;
  /** The roles that own anything. */
  owners: readonly string[];
  /** For a whole server: the databases that it creates, and in MongoDB each DATABASE.COLLECTION. */
  databases?: readonly string[];
  collections?: readonly string[];
}

export interface Marks {
  /** On the first bytes below any compression, read as latin1. */
  bytes?: RegExp;
  /** The same, tried only when the `bytes` of no format fit. */
  weakBytes?: RegExp;
  /** Of a folder that is one backup as a whole: what follows its path in the path of a telling file. */
  folder?: RegExp;
  /** Stands in for `folder` where a check has named the kind. */
  folderOfCheck?: RegExp;
  /** Such a folder is a part where it lies among the files of a backup, and no backup by itself. */
  folderInside?: RegExp;
  /** How many levels of such a folder a check has to list; default all. */
  depth?: number;
  /** Its program keeps the copies in a folder of this name, beside other data. */
  within?: string;
  /** Of such a folder, only these files belong to the backup. */
  members?: RegExp;
  /**
   * Among the files of another backup, a telling name may be chance. A `sure` folder is opened. A `doubtful` one may be what is left of
   * such a backup, and brings a warning.
   * @param names of its files, from the folder @param path of the folder inside the backup, between slashes
   */
  likeness?(names: readonly string[], path: string): 'sure' | 'doubtful' | 'chance';
  /** What looks like another backup inside such a folder is only a piece of it. */
  ownsInnerFolders?: boolean;
}

interface About {
  /** "PostgreSQL 16 dump" @param server its version as the backup states it, or nothing */
  title(server: ServerVersionText): string;
  marks: Marks;
  content: Content;
  /** How stock programs restore it: files into `places.folder`, a dump into `places.database`. */
  stockCommands(places: StockPlaces): StockCommand[];
  /** A compression that belongs to the format, and is never taken off. */
  ownLayer?: string;
  /** Its files are of no use as they lie. A folder gets the database or the data folder that a restore makes of them. */
  isRestoredFirst?: boolean;
  /**
   * Fills the folder of a restore, where unpacking the backup would not do.
   * @returns the name of the one file that it wrote, or null for a data folder
   */
  writeOut?(path: string, into: { folder: string; name: string }, context: BackupContext): Promise<string | null>;
  /** What a person should know of such a folder, as whole sentences. */
  noteOnFolder?: string;
  /** For a dump that a server's client loads. `loadedByClient` provides it together with `stockCommands`. */
  stockDump?: (places: StockPlaces) => StockDump;
  /** Writes the whole dump so that it loads into an empty server. @returns null if it creates no database */
  writeAllDatabases?(path: string, file: string, context: BackupContext): Promise<OwnedDump | null>;
  /** Every such dump is one of a whole server, even if that had only one database. */
  isWholeServer?: boolean;
  /** Of a dump with owners and rights: writes one database of it so that it loads under any name. @returns null if it has several, and none that is wanted */
  writeWithOwners?(
    path: string,
    wanted: readonly string[],
    file: string,
    context: BackupContext,
  ): Promise<OwnedDump | null>;
  /** Whether its own program may ask for a password, which the first bytes do not show. */
  mayHavePassword?: boolean;
  /** Whether `database` can choose among several. */
  mayHoldDatabases?: boolean;
  /** The server that it was made from, and when, as far as its first bytes say. */
  origin?(head: Buffer): Promise<{ server: string; madeMs?: number | undefined }>;
}

/** "16.4", "10.11.6-MariaDB" or nothing, with what titles take of it: `major` is "16" or "9.6", `series` "10.11". */
export interface ServerVersionText {
  text: string;
  major: string;
  series: string;
}

/** Each copy is a file, or a folder that is one backup as a whole. */
export interface FileFormat extends About, BackupReader {}

/** A snapshot or a backup set. `series` are the words by which `stanza` can choose it. */
export interface RepositoryCopy {
  name: string;
  size: number;
  madeMs: number;
  series: readonly string[];
}

export interface RepositoryListing {
  /** Newest first. A size that takes long to learn is 0, except that of the newest. */
  copies: RepositoryCopy[];
  /** Of the server that they were made from. */
  version?: string | undefined;
}

/** All copies lie in one repository, which its own program lists and restores. */
export interface RepositoryFormat extends About {
  repository: {
    /** "restic repository" */
    title: string;
    /** It has a password, though no `cipher.answer`. */
    isAlwaysEncrypted: boolean;
    /** Its program reads through rclone. Any other repository on a remote is fetched as a whole for its proof. */
    readsRemotes?: boolean;
    /** Of all its files, those that `copies` reads. Of the others it needs only the names and sizes. */
    indexOf?(paths: readonly string[]): string[];
    /** Of a folder of this laptop with a million files, the few files or folders that show that it is such a repository. */
    marksIn(path: string): string[];
    /** What can be told before its program is asked. @param marks the files that fit `marks.folder` */
    look?(
      source: BackupSource,
      marks: readonly string[],
      place: Place,
      context: BackupContext,
    ): Promise<Pick<RecognisedBackup, 'source' | 'cipher' | 'other_stanzas'>>;
    /** Those of `stanza`, or all. @returns a result that says why, where they cannot be listed */
    copies(spec: BackupSpec, context: BackupContext): Promise<RepositoryListing | Verdict>;
    /** Reads the latest backup, or the one that `restore.set` names. @returns why there is nothing to read, if so */
    read(task: ReadTask): Promise<Verdict | null>;
  };
}

export type Format = FileFormat | RepositoryFormat;

/** For `origin`: the version is the first group of `pattern`. */
export const originBy =
  (pattern: RegExp): NonNullable<About['origin']> =>
  async (head) => ({ server: pattern.exec(head.toString('latin1'))?.[1] ?? '' });
