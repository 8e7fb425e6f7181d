/** Types for a backup restored to a temporary server or folder, and the errors from restoring and querying it. */
import type { Caveats } from './caveats.ts';
import { FaultError } from './fault.ts';
import type { RestoredFiles } from './restored-files.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { VeleroListing } from '../../../contract/velero.ts';
import type { FileVersion } from './measured-content.ts';
import type { DumpNeeds } from './dump-summary.ts';

export interface ForeignKeyEnd {
  schema: string;
  table: string;
  columns: string[];
}

export interface ForeignKey {
  name: string;
  child: ForeignKeyEnd;
  parent: ForeignKeyEnd;
  /** As the server prints it, from FOREIGN KEY on. */
  definition: string;
}

export interface ServerVersion {
  name: 'PostgreSQL' | 'MariaDB' | 'MySQL' | 'MongoDB';
  /** For example "16" or "10.11", or null if the backup does not state it. */
  series: string | null;
}

/** A database on a restored server. */
export interface RestoredDatabase {
  name: string;
  /** `maintenance`: exists on every server. `default`: receives the rows of a dump that specifies no database. */
  role: 'application' | 'maintenance' | 'default';
  query: (sql: string) => Promise<string>;
}

/** Exports data from a temporary database. */
export interface DatabaseExport {
  /** The database that queries run against. */
  database: string;
  /** True if the backup creates its own databases, so it cannot be loaded under another name without changes. */
  isNamed: boolean;
  /** Describes what the temporary database lacks compared with the backup, or returns null if it is complete. */
  findMissing?(database: string): Promise<string | null>;
  /** Returns the foreign keys from and to a table. */
  listForeignKeys?(database: string, table: string): Promise<ForeignKey[]>;
  /**
   * Writes SQL that creates only this database's objects and never replaces a table. For SQLite, writes a database
   * file.
   */
  write(file: string, database: string, table: string | null): Promise<void>;
  /** Keeps the owners and privileges. Only a server from a physical backup has the original ones. */
  writeWithOwners?(file: string, database: string): Promise<void>;
}

/** A restored backup that can be queried. */
export interface RestoredContent {
  /** Rows end with LF, columns are separated by TAB, and NULL is `\N`. */
  query: (sql: string) => Promise<string>;
  /** Databases named in the backup, largest first. */
  databases?: readonly RestoredDatabase[];
  files?: RestoredFiles;
  /** Set for a Velero backup, whose files are only Kubernetes objects. */
  velero?: VeleroListing;
  /** Whether a dump grants any privilege. The temporary server does not apply them. */
  hasGrants?: boolean;
  /** The version of an SQLite file in WAL mode that has no `-wal` file beside it. */
  versionWithoutLog?: FileVersion;
  /** The temporary server cannot say what a dump needs, because it skips the extensions that this laptop lacks. */
  needs?: DumpNeeds;
  exported?: DatabaseExport;
  /** Why the restore was incomplete. The content is still queried, but the outcome is `unknown` at best. */
  unproven?: {
    reason: string;
    message: string;
    facts?: BackupFacts;
    /** True if this laptop could not restore all of the content, so a failed query is not evidence of a bad backup. */
    isPartial?: boolean;
  };
}

export interface RestoredBackup extends RestoredContent, Caveats {
  /** Stops the server and removes all restored data. */
  stop: () => Promise<void>;
  detail: string;
  /**
   * Informational sentences on the limits of the test, or on how this laptop differs from the real server. Not a
   * warning.
   */
  note?: string;
  /** True if the temporary server has no network access. Absent if there is no server. */
  isIsolated?: boolean;
  /** The name of production's image, if the server runs in it. */
  productionImage?: string;
}

export class RestoreFailed extends FaultError {
  override readonly name = 'RestoreFailed';
}

/**
 * A query on a restored backup failed with this server message. It reflects on the backup and is not an internal error.
 */
export class QueryFailed extends Error {
  override readonly name = 'QueryFailed';
}

/** A folder query refers to a file that is not in the backup. The message quotes only the file name. */
export class NoSuchFile extends QueryFailed {}
