/**
 * What makes a large restore fast: tables and indexes in several sessions, and rows without a write-ahead log.
 * No other statement may run meanwhile, because for some of them the dump's role briefly has all rights.
 */
import type { SqlSession } from '../../contents/postgres/sql-session.ts';
import type { DumpItem, DumpItems } from './dump-item.ts';
import type { StatementRunner } from './run-statement.ts';
import type { ScratchCluster } from './scratch-cluster.ts';

const NAME = String.raw`(?:"[^"'\\\x80-\xff]+"|\w+)`;
const COPY = new RegExp(String.raw`^COPY (${NAME}\.${NAME}) \([^;]*\) FROM stdin(?=;?\s*$)`, 'u');
const KEY = new RegExp(
  String.raw`^ALTER TABLE ONLY ${NAME}\.${NAME}\s+ADD CONSTRAINT ${NAME} (PRIMARY KEY|UNIQUE|FOREIGN KEY) `,
  'u',
);

/** Statements of one kind do not need each other; null for all that must keep their order. */
export function parallelKind(sql: Buffer): 'index' | 'foreign-key' | null {
  const head = sql.toString('latin1', 0, 300);
  const key = KEY.exec(head)?.[1];
  if (key === 'FOREIGN KEY') return 'foreign-key';
  return key !== undefined || /^CREATE (?:UNIQUE )?INDEX (?!CONCURRENTLY)/u.test(head) ? 'index' : null;
}

/** With its schema; null for a COPY that is not as pg_dump writes it. */
export const copiedTable = (sql: Buffer): string | null => COPY.exec(sql.toString('latin1'))?.[1] ?? null;

/** Rows for a table that was emptied in the same transaction are not logged, and frozen ones are not written again when first read. */
export async function fastestCopy(session: SqlSession, sql: Buffer): Promise<Buffer> {
  const [copy, table] = COPY.exec(sql.toString('latin1')) ?? [];
  if (copy === undefined || session.isInTransaction) return sql;
  const { text } = await session.run(
    `SELECT relkind = 'r' AND NOT relhastriggers AND pg_catalog.pg_relation_size(oid) = 0 AND pg_catalog.has_table_privilege(oid, 'TRUNCATE')
     FROM pg_catalog.pg_class WHERE oid = pg_catalog.to_regclass('${table}')`,
  );
  return text === 't' ? Buffer.from(`TRUNCATE ONLY ${table}; ${copy} (FREEZE)`, 'latin1') : sql;
}

/** @param items only COPY statements with their rows */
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

/** @returns those that were refused, in their order: they are run again one by one, and judged then */
export async function runInParallel<T extends { sql: Buffer }>(
  statements: readonly T[],
  cluster: ScratchCluster,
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
