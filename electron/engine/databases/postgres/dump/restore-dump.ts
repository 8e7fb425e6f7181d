/** Executes a dump of any format on a temporary server, statement by statement, with common error handling. */
import type { TempPostgres } from '../server/temp-postgres.ts';
import { isDatabaseError } from '../server/sql-session.ts';
import type { DumpItem, DumpItems } from './dump-item.ts';
import { fastestCopy, loadTables, parallelKind, runInParallel } from './parallel-restore.ts';
import type { RowSpool } from './row-spool.ts';
import { SpooledTables } from './spooled-tables.ts';
import { TempCluster } from './temp-cluster.ts';
import type { MissingExtensions } from './missing-extensions.ts';
import { isInsert } from './statement.ts';
import { StatementRunner } from './run-statement.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';
import { requireMatch, type ServerChoice } from '../../../backups/contents/server-choice.ts';

export interface RestoredDump {
  /** Databases in which the dump created objects. */
  filled: readonly string[];
  /** User-facing descriptions of objects that were skipped because they access external systems. */
  leftOut: readonly string[];
  missingExtensions: MissingExtensions;
  hasTimescale: boolean;
  /** A missing locale that was replaced by the C locale. */
  missingLocale: string | null;
  hasGrants: boolean;
  /** Sentences without a trailing full stop. */
  warnings: readonly string[];
  notes: readonly string[];
}

type Statement = Extract<DumpItem, { type: 'statement' }>;

/** Statements of the same kind are sent in batches of this size, because a dump created with --inserts has millions. */
const BATCH_BYTES = 128 * 1024;

interface LoadOptions extends ServerChoice {
  jobs?: number;
  /** True if the dump has only one reader, so tables are loaded in parallel through a spool. */
  isText?: boolean;
}

/** Throws RestoreFailed if the dump is at fault, or InconclusiveError for a local problem. */
export async function restoreDump(
  items: DumpItems,
  server: TempPostgres,
  signal: AbortSignal,
  { jobs = 1, isText = false, ...choice }: LoadOptions = {},
): Promise<RestoredDump> {
  const cluster = await TempCluster.open(server, signal);
  let restore: DumpRestore | undefined;
  try {
    restore = new DumpRestore(cluster, jobs, isText);
    for await (const group of items) {
      for (const item of group) {
        const waiting = restore.take(item);
        if (waiting === null) continue;
        await waiting;
        requireMatch(choice, restore.lacksNothing);
      }
      signal.throwIfAborted();
    }
    const restored = await restore.end();
    requireMatch(choice, restore.lacksNothing);
    await cluster.openForQueries();
    return restored;
  } finally {
    restore?.close();
    await cluster.close();
  }
}

class DumpRestore {
  readonly #cluster: TempCluster;
  readonly #runner: StatementRunner;
  readonly #jobs: number;
  readonly #spooled: SpooledTables | null;
  /** Pending table loads in other sessions. */
  #loading: Promise<unknown> | null = null;
  /** Indexes or foreign keys queued for parallel creation. */
  #keys: Statement[] = [];
  #batch: Statement[] = [];
  #batchBytes = 0;
  /** Current destination for rows. It is `nowhere` after a skipped COPY. */
  #rows:
    | { to: 'copy'; sql: Buffer; at: string | number }
    | { to: 'large-object'; oid: number; at: string | number; offset: number }
    | { to: 'spool'; spool: RowSpool }
    | { to: 'nowhere' } = { to: 'nowhere' };

  constructor(cluster: TempCluster, jobs: number, isText: boolean) {
    this.#jobs = jobs;
    this.#cluster = cluster;
    this.#runner = new StatementRunner(cluster);
    this.#spooled = isText && jobs > 1 ? new SpooledTables(cluster, this.#runner, jobs) : null;
  }

  get lacksNothing(): boolean {
    return this.#runner.missingExtensions.isEmpty && this.#cluster.missingLocale === null;
  }

  close(): void {
    this.#spooled?.close();
  }

  /** Returns null if there is nothing to await, which is the fast path for most rows. */
  take(item: DumpItem): Promise<void> | null {
    if (item.type === 'rows' && this.#rows.to === 'copy') return this.#cluster.session.sendRows(item.bytes);
    if (item.type === 'rows' && this.#rows.to === 'spool')
      return this.#spooled?.write(this.#rows.spool, item.bytes) ?? null;
    if (item.type === 'statement' && item.sql.length < BATCH_BYTES && isInsert(item.sql)) {
      this.#batch.push(item);
      this.#batchBytes += item.sql.length;
      return this.#batchBytes < BATCH_BYTES ? null : this.#flush();
    }
    return this.#takeOther(item);
  }

  async end(): Promise<RestoredDump> {
    await this.#flush();
    await this.#finishParallelWork();
    if (this.#cluster.session.isInTransaction)
      throw new RestoreFailed('the dump is truncated: a transaction is never committed', 'cut-off');
    const { filled, leftOut, missingExtensions, hasGrants, timescale, outside, programs } = this.#runner;
    await timescale.end({ hasAllTables: missingExtensions.isEmpty });
    const { warnings, notes } = await outside.end();
    return {
      warnings: [...(await programs.end()), ...warnings],
      notes,
      filled: [...filled],
      leftOut,
      missingExtensions,
      hasGrants,
      hasTimescale: timescale.isUsed,
      missingLocale: this.#cluster.missingLocale,
    };
  }

  async #takeOther(item: DumpItem): Promise<void> {
    await this.#flush();
    if (item.type === 'statement' && (await this.#holdKey(item))) return;
    if (this.#keys.length > 0 || !['copy', 'rows-end'].includes(item.type)) await this.#finishParallelWork();
    await this.#runItem(item);
  }

  async #runItem(item: DumpItem): Promise<void> {
    switch (item.type) {
      case 'readers':
        return this.#startLoading(item.readers);
      case 'written-by':
        this.#runner.writtenBy = Math.max(item.major, this.#runner.writtenBy ?? 0);
        return;
      case 'connect':
        await this.#connect(item.database);
        return;
      case 'statement':
        this.#spooled?.noteStatement(item.sql);
        await this.#runner.run(item.sql, item.at);
        return;
      case 'copy':
        return this.#startCopy(item);
      case 'large-object':
        if (item.create) await this.#runner.run(Buffer.from(`SELECT pg_catalog.lo_create(${item.oid})`), item.at);
        this.#rows = { to: 'large-object', oid: item.oid, at: item.at, offset: 0 };
        return;
      case 'rows':
        await this.#writeObject(item.bytes);
        return;
      case 'rows-end':
        await this.#endRows();
    }
  }

  async #startCopy(copy: Extract<DumpItem, { type: 'copy' }>): Promise<void> {
    await this.#runner.programs.beforeRows(1);
    const spool = (await this.#spooled?.begin(copy)) ?? null;
    if (spool !== null) {
      this.#rows = { to: 'spool', spool };
      return;
    }
    await this.#spooled?.finish();
    const { sql, at } = copy;
    const statement = this.#jobs === 1 ? sql : await fastestCopy(this.#cluster.session, sql);
    this.#rows = (await this.#runner.startCopy(statement, at)) ? { to: 'copy', sql, at } : { to: 'nowhere' };
  }

  async #startLoading(readers: readonly DumpItems[]): Promise<void> {
    // Other sessions cannot see uncommitted tables. Readers that never start do not claim any.
    if (this.#cluster.session.isInTransaction) return;
    await this.#runner.programs.beforeRows(0);
    const sessions = await this.#cluster.openMoreSessions(readers.length);
    this.#loading = Promise.all(
      readers.flatMap((reader) => sessions.splice(0, 1).map((session) => loadTables(reader, session, this.#runner))),
    );
    this.#loading.catch(() => {}); // Awaited before the next statement.
  }

  /** Returns true if the statement was deferred. */
  async #holdKey(statement: Statement): Promise<boolean> {
    const kind = this.#jobs === 1 || this.#cluster.session.isInTransaction ? null : parallelKind(statement.sql);
    if (kind === null) return false;
    if (this.#keys[0] !== undefined && parallelKind(this.#keys[0].sql) !== kind) await this.#finishParallelWork();
    this.#keys.push(statement);
    return true;
  }

  async #finishParallelWork(): Promise<void> {
    await this.#spooled?.finish();
    await this.#loading;
    this.#loading = null;
    await this.#cluster.closeMoreSessions();
    const keys = this.#keys.splice(0);
    const left = keys.length > 1 ? await runInParallel(keys, this.#cluster, this.#jobs) : keys;
    for (const { sql, at } of left) await this.#runner.run(sql, at);
  }

  async #connect(database: string): Promise<void> {
    try {
      await this.#cluster.connect(database);
    } catch (thrown) {
      if (isDatabaseError(thrown) && thrown.code === '3D000')
        throw new RestoreFailed(`the dump connects to database ${database} but does not create it`);
      throw thrown;
    }
  }

  /** Sends the batch in one message. On an error, retries each statement separately to find the one that failed. */
  async #flush(): Promise<void> {
    const batch = this.#batch;
    if (batch.length === 0) return;
    await this.#finishParallelWork();
    this.#batch = [];
    this.#batchBytes = 0;
    await this.#runner.programs.beforeRows(batch.length);
    if (batch.length > 1 && !this.#cluster.session.isInTransaction) {
      const { fault } = await this.#cluster.session.run(Buffer.concat(batch.flatMap(({ sql }) => [sql, SEPARATOR])));
      if (fault === null) return;
    }
    for (const { sql, at } of batch) await this.#runner.run(sql, at);
  }

  async #writeObject(bytes: Buffer): Promise<void> {
    const rows = this.#rows;
    if (rows.to !== 'large-object') return;
    for (let from = 0; from < bytes.length; from += BATCH_BYTES) {
      const part = bytes.subarray(from, from + BATCH_BYTES);
      await this.#runner.run(
        Buffer.from(
          `SELECT pg_catalog.lo_put(${rows.oid}, ${rows.offset}, pg_catalog.decode('${part.toString('hex')}', 'hex'))`,
        ),
        rows.at,
      );
      rows.offset += part.length;
    }
  }

  async #endRows(): Promise<void> {
    const rows = this.#rows;
    this.#rows = { to: 'nowhere' };
    if (rows.to === 'spool') rows.spool.end();
    if (rows.to !== 'copy') return;
    const fault = await this.#cluster.session.endCopy();
    if (fault !== null) throw this.#runner.judge(fault, rows.sql, rows.at);
  }
}

const SEPARATOR = Buffer.from(';\n');
