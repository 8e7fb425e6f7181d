/** One read of a dump that verifies it, counts its rows, and yields what the target's client loads. */
import type { RestoredQuery } from '../contents/count-tables.ts';
import type { DumpSummary } from '../core/dump-summary.ts';
import type { LoadPhases } from '../core/held-rows.ts';
import type { ServerVersion } from '../core/restored.ts';
import type { BackupInspection } from '../core/inspection.ts';

/** Role names are decoded as Latin-1 (one character per byte), because they use the dump's encoding. */
export interface OwnedDump {
  form: 'archive' | 'sql' | 'folder';
  /** Database name, or null if the dump does not include it. */
  database: string | null;
  encoding: string | null;
  /** Referenced roles, each with the CREATE ROLE options that restore its login, if the dump includes them. */
  roles: ReadonlyMap<string, string>;
  /** The same options for every role that can log in, if this database comes from the dump of a cluster. */
  logins?: ReadonlyMap<string, string>;
  /** The role that owns the most tables, or null if the dump has no ownership information. */
  mainOwner: string | null;
  /** Roles that own at least one object. */
  owners: readonly string[];
  extensions?: ReadonlySet<string>;
  /** For a full-server dump, the databases that it creates and, for MongoDB, each DATABASE.COLLECTION. */
  databases?: readonly string[];
  collections?: readonly string[];
  /** The path of MongoDB's oplog, which may be compressed. */
  oplog?: string | undefined;
}

/** How the logins in a dump differ from those that an older snapshot has created. */
export interface LaterLogins {
  /** The roles that are new, that have another password, or that can no longer log in. */
  roles: string[];
  /** Gives them the dump's state. */
  sql: string;
  /** The new accounts that `sql` cannot create, because their grants are not known. */
  missing?: string[];
}

export type DumpSelection =
  /**
   * It loads under any name, and ends up as `target`. A dump that names no database is taken whatever the name.
   * `isAtomic` is set if the client loads it in one transaction.
   */
  | { kind: 'one'; database: string; target?: string; isAtomic?: boolean }
  /** For an empty server. */
  | { kind: 'all' }
  /** The data will be discarded, so no statement is refused. */
  | { kind: 'none' };

/** What the pass has read so far. */
export interface DumpFindings extends DumpSummary {
  owned: OwnedDump;
  dumpedFrom: ServerVersion | undefined;
  /** The objects that the data would overwrite in an existing database. */
  names?: readonly string[];
  /** The roles that the data creates itself, because they are first named after its start. */
  lateRoles?: readonly string[];
  /** True if a statement could reach the target before it has been inspected. */
  needsFirstPass?: boolean;
  note?: string | undefined;
}

export interface DumpPass {
  /** Only ends if the whole dump is intact. Otherwise it throws FaultError or ContentFault, before the final commit. */
  data: AsyncGenerator<Buffer>;
  /** True once the definitions before the first row have been read. */
  hasReachedRows(): boolean;
  findings(): DumpFindings;
  /** Only valid once `data` has ended. */
  inspection(): BackupInspection;
  /** The accounts of a dump that only has them as rows. Only valid once `data` has ended. */
  lateLogins?(): ReadonlyMap<string, string>;
  /** Sentences without a trailing full stop. */
  warnings?(): string[];
  /** Asks the target what it supports, and returns the data in that form. */
  adapt?(data: AsyncIterable<Buffer>, query: RestoredQuery): Promise<AsyncIterable<Buffer>>;
  /**
   * Divides all of an outline's adapted data among the sessions that load it on the target. Returns null if the rows
   * cannot be put in place of their placeholders safely.
   */
  planSessions?(outline: Buffer, mayRunInParallel: boolean): Promise<LoadPhases | null>;
  /**
   * Classifies the error output of the target's client. `unclear` can result from corruption that only a checksum at
   * the end of the dump reveals.
   */
  blame(printed: string): 'dump' | 'unclear' | 'target';
}

/** Each call reads the dump from its start. */
export type PassOpener = (selection: DumpSelection) => Promise<DumpPass>;

/** The dump cannot be sent as it is, so it must be exported from a temporary server. */
export class ExportNeeded extends Error {
  override readonly name = 'ExportNeeded';
}

export const WITHOUT_OWNERS: OwnedDump = {
  form: 'sql',
  database: null,
  encoding: null,
  roles: new Map(),
  owners: [],
  mainOwner: null,
};

export async function drain(data: AsyncIterator<unknown>): Promise<void> {
  while ((await data.next()).done !== true) continue;
}
