/**
 * An SQL dump stores tables sequentially and can be read faster than the server loads rows. The reader therefore spools
 * ahead, so the next table can load in another session while the current one is still loading.
 */
import { join } from 'node:path';
import { freeBytes } from '../../../base/files/file-access.ts';
import { diskFull } from '../../../backups/core/laptop-faults.ts';
import type { SqlSession } from '../server/sql-session.ts';
import type { DumpItem, DumpItems } from './dump-item.ts';
import { copiedTable, loadTables } from './parallel-restore.ts';
import { RowSpool } from './row-spool.ts';
import type { StatementRunner } from './run-statement.ts';
import type { TempCluster } from './temp-cluster.ts';
import { CALLS_OWN_FUNCTION } from './shared-tables.ts';

const MIN_SPOOL_BYTES = 1024 * 1024;
const MAX_SPOOL_BYTES = 1024 * 1024 * 1024;
/** Maximum fraction of the free disk space for all spools combined. */
const SHARE_OF_DISK = 0.05;

type StoredBackup = Extract<DumpItem, { type: 'copy' }>;

export class SpooledTables {
  readonly #cluster: TempCluster;
  readonly #runner: StatementRunner;
  readonly #jobs: number;
  readonly #folder: string;
  readonly #loading = new Map<RowSpool, Promise<void>>();
  /** Tables started since the last `finish`. Two sessions must not load the same table. */
  readonly #taken = new Set<string>();
  #idle: SqlSession[] = [];
  #failure: { thrown: unknown } | null = null;
  #needsOrder = false;

  constructor(cluster: TempCluster, runner: StatementRunner, jobs: number) {
    this.#cluster = cluster;
    this.#runner = runner;
    this.#jobs = jobs;
    this.#folder = cluster.server.makeFolder('spool');
  }

  noteStatement(sql: Buffer): void {
    const text = sql.toString('latin1', 0, 1_000_000);
    this.#needsOrder ||=
      /^(?:CREATE|ALTER) (?:UNLOGGED )?(?:TABLE|DOMAIN) /iu.test(text) && CALLS_OWN_FUNCTION.test(text);
  }

  /** Waits for a free session. Returns the spool for the rows, or null if the table must be loaded in order. */
  async begin(copy: StoredBackup): Promise<RowSpool | null> {
    const table = await this.#independentTable(copy.sql);
    if (table === null || this.#taken.has(table)) return null;
    if (this.#taken.size === 0) this.#idle = await this.#cluster.openMoreSessions(this.#jobs);
    this.#taken.add(table);
    if (this.#idle.length === 0) await Promise.race(this.#loading.values());
    this.#throwFailure();
    const session = this.#idle.pop();
    if (session === undefined) return null;
    const share = Math.floor((freeBytes(this.#folder) * SHARE_OF_DISK) / this.#jobs);
    const spool = new RowSpool(join(this.#folder, 'rows'), Math.max(MIN_SPOOL_BYTES, Math.min(MAX_SPOOL_BYTES, share)));
    this.#loading.set(spool, this.#load(copy, spool, session));
    return spool;
  }

  async write(spool: RowSpool, bytes: Buffer): Promise<void> {
    this.#throwFailure();
    await spool.write(bytes).catch((thrown: unknown) => {
      throw thrown instanceof Error && 'code' in thrown && thrown.code === 'ENOSPC' ? diskFull() : thrown;
    });
  }

  /** Waits until all tables are loaded. The sessions can be closed afterwards. */
  async finish(): Promise<void> {
    for (const spool of this.#loading.keys()) spool.end();
    await Promise.all(this.#loading.values());
    this.#taken.clear();
    this.#throwFailure();
  }

  close(): void {
    for (const spool of this.#loading.keys()) spool.close();
  }

  /**
   * Returns the table's OID, or null if it cannot be loaded independently. A foreign key adds triggers to both of its
   * tables.
   */
  async #independentTable(sql: Buffer): Promise<string | null> {
    const table = copiedTable(sql);
    const { session } = this.#cluster;
    if (table === null || this.#needsOrder || session.isInTransaction) return null;
    const { text } = await session.run(
      `SELECT oid FROM pg_catalog.pg_class WHERE oid = pg_catalog.to_regclass('${table}') AND relkind = 'r' AND relpersistence <> 't' AND NOT relhastriggers`,
    );
    return text === '' ? null : text;
  }

  async #load(copy: StoredBackup, spool: RowSpool, session: SqlSession): Promise<void> {
    async function* items(): DumpItems {
      yield [copy];
      for await (const bytes of spool.read()) yield [{ type: 'rows', bytes }];
      yield [{ type: 'rows-end' }];
    }
    try {
      await loadTables(items(), session, this.#runner);
      this.#idle.push(session);
    } catch (thrown) {
      this.#failure ??= { thrown };
    } finally {
      spool.close();
      this.#loading.delete(spool);
    }
  }

  #throwFailure(): void {
    if (this.#failure !== null) throw this.#failure.thrown;
  }
}
