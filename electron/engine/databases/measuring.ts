/**
 * The part of `DatabaseEngine` that measures a database for a baseline. Measuring changes nothing, waits only briefly for
 * a lock, and reads a bounded sample of each table. Any I/O goes through a callback.
 */
import type { Units } from '../../contract/restore-test.ts';
import type {
  DatabaseContent,
  MeasuredObject,
  MeasuredSetting,
  ServerContent,
} from '../backups/core/measured-content.ts';

export type Measuring = ServerMeasuring | FileMeasuring;

/** Returns a short keyed digest. Whatever may be secret or is derived from a row is stored only in this form. */
export type KeyedDigest = (value: string) => string;
type Query = (question: string) => Promise<string>;

interface SharedMeasuring {
  /** What the engine calls a table and a row. */
  units: Units;
  /** True if a table exists only while it has rows. */
  hasImplicitTables?: true;
  /** True if production tells nothing about its data, so that any backup of this engine may be its own. */
  isOpaque?: true;
  /**
   * Lists the tables of a restored backup. Each line has the measured name and the name for `SqlDialect.quote`, both as
   * JSON, then `MeasuredTable.position`, and optionally the queries for `texts` and `last_rowid` as JSON. An engine has
   * this exactly if it has SQL.
   */
  listRestored?(query: Query): Promise<string>;
  /**
   * Runs like the measuring script, but only on a rebuilt site, and searches all rows for addresses. Its arguments are the
   * database file or a placeholder, a regular expression, and the addresses that it matches. It prints
   * `[DATABASE, TABLE, COLUMN]` as JSON for each match, `cut` if it has left something out, and last `done`.
   */
  searchScript?: string;
  /** The options without which the engine's dump program leaves out a kind of object. */
  dumpOptions?: Partial<Record<MeasuredObject['kind'], string>>;
  /** Counts the rows in a table of a restored backup that a measurement leaves out because they expire. */
  countExpiring?(query: Query, table: string): Promise<number>;
}

export interface ServerMeasurement extends ServerContent {
  at: number;
  /** The content is null if the database could not be read. The name is empty if the server has no named databases. */
  databases: Map<string, DatabaseContent | null>;
  /** True if the account may not see every database. */
  isPartial?: boolean;
}

export interface ServerMeasuring extends SharedMeasuring {
  kind: 'server';
  /** Runs like `ServerEngine.readScript`. It may leave out the content of databases that are not among its arguments. */
  script: string;
  /** Returns null if the output is not valid or not complete. */
  parse(output: string, digest: KeyedDigest): ServerMeasurement | null;
  /** Returns false if a rebuild changes the setting on purpose, or if its value depends on the host. */
  isRestored(setting: MeasuredSetting, isPackaged: boolean): boolean;
}

/** A database file. `suffix` is empty for the file itself, or one of `FileEngine.companions`. */
export interface DatabaseFile {
  /** Returns null if there is no such file. */
  stat(suffix: string): Promise<{ size: number; changedBy: number } | null>;
  /** Returns undefined if the host cannot tell. */
  createdAt?(suffix: string): Promise<number | undefined>;
  /** Returns the blocks with these indexes, joined. The result is shorter if the file ends or cannot be read. */
  read(suffix: string, blockBytes: number, blocks: readonly number[]): Promise<Buffer>;
}

export interface FileMeasuring extends SharedMeasuring {
  kind: 'file';
  /** Needs no client on the host. If it cannot measure the file, it returns the reason as a sentence. */
  measure(file: DatabaseFile, digest: KeyedDigest): Promise<DatabaseContent | { reason: string }>;
}
