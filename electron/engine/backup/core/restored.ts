/** A backup that is restored into a temporary server or folder, and the errors of restoring and querying it. */
import { Evidence } from '../../../contract/readiness.ts';
import { FaultError } from './fault.ts';
import type { RestoredFiles } from './restored-files.ts';

export interface ServerVersion {
  name: 'PostgreSQL' | 'MariaDB' | 'MySQL' | 'MongoDB';
  /** "16", "10.11"; null where the backup does not say. */
  series: string | null;
}

/** One of the databases of a restored server. */
export interface RestoredDatabase {
  name: string;
  /** Every server of its kind has it. */
  isMaintenance: boolean;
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

/** A restored copy that takes queries; `stop` removes it without a trace. */
export interface RestoredBackup {
  /** Rows LF, columns TAB, NULL `\N`. */
  query(sql: string): Promise<string>;
  stop(): Promise<void>;
  detail: string;
  files?: RestoredFiles;
  exported?: DatabaseExport;
  /** What a person should know although it is restored, as a sentence without its full stop. */
  warning?: string;
  /** What the proof cannot tell, or how this laptop differs from the real server, as whole sentences. It is no warning. */
  note?: string;
  /** Why this is no restore, where only its content could be laid open: it is asked all the same, and the finding is unknown at best. */
  unproven?: {
    reason: string;
    message: string;
    evidence?: Evidence;
    /** This laptop could not restore some of the content, so a check that fails says nothing of the backup. */
    isPartial?: boolean;
  };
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
