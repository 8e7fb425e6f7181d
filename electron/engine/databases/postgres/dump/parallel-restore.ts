/**
 * Speeds up large restores by loading tables and building indexes in parallel sessions, and by skipping the WAL for
 * rows.
 * No other statement may run concurrently, because some statements temporarily make the dump role a superuser.
 */
import type { SqlSession } from '../server/sql-session.ts';
import type { DumpItem, DumpItems } from './dump-item.ts';
import type { StatementRunner } from './run-statement.ts';
import type { TempCluster } from './temp-cluster.ts';

const NAME = String.raw`(?:"[^"'\\\x80-\xff]+"|\w+)`;
const COPY = new RegExp(String.raw`^COPY (${NAME}\.${NAME}) \([^;]*\) FROM stdin(?=;?\s*$)`, 'u');
const KEY = new RegExp(
  String.raw`^ALTER TABLE ONLY ${NAME}\.${NAME}\s+ADD CONSTRAINT ${NAME} (PRIMARY KEY|UNIQUE|FOREIGN KEY) `,
  'u',
);
const INDEXED = new RegExp(
  String.raw`^(?:ALTER TABLE|CREATE (?:UNIQUE )?INDEX ${NAME} ON)(?: ONLY)? (${NAME}\.${NAME})\s`,
  'u',
);

/** Statements of the same kind are independent of each other. Returns null for statements that must run in order. */
export function parallelKind(sql: Buffer): 'index' | 'foreign-key' | null {
  const head = sql.toString('latin1', 0, 300);
  const key = KEY.exec(head)?.[1];
  if (key === 'FOREIGN KEY') return 'foreign-key';
  return key !== undefined || /^CREATE (?:UNIQUE )?INDEX (?!CONCURRENTLY)/u.test(head) ? 'index' : null;
}

/** Returns the schema-qualified name of the table that a statement adds an index to, or null. */
export function indexedTable(sql: Buffer): string | null {
  return parallelKind(sql) === 'index' ? (INDEXED.exec(sql.toString('latin1', 0, 300))?.[1] ?? null) : null;
}

/** Returns the schema-qualified table name, or null if the COPY is not in pg_dump's usual form. */
export const copiedTable = (sql: Buffer): string | null => COPY.exec(sql.toString('latin1'))?.[1] ?? null;

/**
 * COPY skips the WAL if the table was truncated in the same transaction. FREEZE avoids rewriting the rows on first
 * read.
 */
export async function fastestCopy(session: SqlSession, sql: Buffer): Promise<Buffer> {
  const [copy, table] = COPY.exec(sql.toString('latin1')) ?? [];
  if (copy === undefined || session.isInTransaction) return sql;
  const { text } = await session.run(
    `SELECT relkind = 'r' AND NOT relhastriggers AND pg_catalog.pg_relation_size(oid) = 0 AND pg_catalog.has_table_privilege(oid, 'TRUNCATE')
     FROM pg_catalog.pg_class WHERE oid = pg_catalog.to_regclass('${table}')`,
  );
  return text === 't' ? Buffer.from(`TRUNCATE ONLY ${table}; ${copy} (FREEZE)`, 'latin1') : sql;
}

/** @param items Must contain only COPY statements and their rows. */
export async function loadTables(items: DumpItems, session: SqlSession, runner: StatementRunner): Promise<void> {
  let copy: Extract<DumpItem, { type: 'copy' }> | null = null;
  for await (const group of items)
    for (const item of group) {
      if (item.type === 'rows') {
        if (copy !== null) await session.sendRows(item.bytes);
        continue;
      }
      if (item.type === 'copy') copy = item;
      if (copy === null) continue;
      const fault = await (item === copy ? session.startCopy(await fastestCopy(session, copy.sql)) : session.endCopy());
      if (fault === null) continue;
      if (item !== copy || !runner.leaveOutCopy(fault, copy.sql, copy.at)) throw runner.judge(fault, copy.sql, copy.at);
      copy = null;
    }
}

/** Returns the failed statements in their original order. The caller retries them serially and handles the errors. */
export async function runInParallel<T extends { sql: Buffer }>(
  statements: readonly T[],
  cluster: TempCluster,
  jobs: number,
): Promise<T[]> {
  const done = new Set<T>();
  const queue = statements.values();
  const sessions = [cluster.session, ...(await cluster.openMoreSessions(jobs - 1))];
  await Promise.all(
    sessions.map(async (session) => {
      for (const statement of queue) if ((await session.runSingle(statement.sql)).fault === null) done.add(statement);
    }),
  );
  await cluster.closeMoreSessions();
  return statements.filter((statement) => !done.has(statement));
}
