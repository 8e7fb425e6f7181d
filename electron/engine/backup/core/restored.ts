/** A backup that is restored into a temporary server or folder, and the errors of restoring and querying it. */
import { FaultError } from './fault.ts';
import type { RestoredFiles } from './restored-files.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

export interface ServerVersion {
  name: 'PostgreSQL' | 'MariaDB' | 'MySQL' | 'MongoDB';
  /** "16", "10.11"; null where the backup does not say. */
  series: string | null;
}

/** One of the databases of a restored server. */
export interface RestoredDatabase {
  name: string;
  /** `maintenance`: every server has it. `default`: it has the rows of a dump that name no database. */
  role: 'application' | 'maintenance' | 'default';
  query: (sql: string) => Promise<string>;
}

/** How data leaves a scratch copy of a database. */
export interface DatabaseExport {
  /** The one that takes the queries. */
  database: string;
  /** The backup creates its databases by itself, so it cannot be loaded under another name as it is. */
  isNamed: boolean;
  /** What the scratch copy of this database does not have as the backup has it; null for nothing. */
  findMissing?(database: string): Promise<string | null>;
  /** As SQL that creates only what the database has, and replaces no table; of SQLite, as a database file. */
  write(file: string, database: string, table: string | null): Promise<void>;
}

/** A restored backup that takes queries. */
export interface RestoredContent {
  /** Rows end with LF, columns are separated by TAB, and NULL is `\N`. */
  query: (sql: string) => Promise<string>;
  /** Of a server whose databases the backup names, the largest first. */
  databases?: readonly RestoredDatabase[];
  files?: RestoredFiles;
  exported?: DatabaseExport;
  /** Why this is not a full restore. The content is still queried, but the outcome is `unknown` at best. */
  unproven?: {
    reason: string;
    message: string;
    facts?: BackupFacts;
    /** This laptop could not restore some of the content, so a failed query says nothing about the backup. */
    isPartial?: boolean;
  };
}

export interface RestoredBackup extends RestoredContent {
  /** Stops the server and removes all restored data. */
  stop: () => Promise<void>;
  detail: string;
  /** A sentence without its full stop. */
  warning?: string;
  /** Sentences on the limits of the test, or on how this laptop differs from the real server. They are not a warning. */
  note?: string;
  /** Whether its temporary server is cut off from the network. Absent without a server. */
  isIsolated?: boolean;
}

export class RestoreFailed extends FaultError {
  override readonly name = 'RestoreFailed';
}

/** A restored copy refused a query, in the words of its server: an answer about the backup, not a fault of ours. */
export class QueryFailed extends Error {
  override readonly name = 'QueryFailed';
}

/** A query of a folder names a file that the copy does not have. The message quotes only that name. */
export class NoSuchFile extends QueryFailed {}
