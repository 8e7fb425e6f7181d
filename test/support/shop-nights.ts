/** An in-memory SQLite database whose nightly backups are counted, digested and compared as a restore test does it. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { onTestFinished } from 'vitest';
import { z } from 'zod';
import type { Comparison } from '../../electron/contract/comparison.ts';
import type { CountedTable } from '../../electron/contract/restore-test.ts';
import { compareWithReference } from '../../electron/engine/comparison/previous/compare-with-reference.ts';
import type { CountedBackup } from '../../electron/engine/comparison/previous/counts.ts';
import { CountsStore } from '../../electron/engine/comparison/previous/kept-counts.ts';
import { Tally } from '../../electron/engine/comparison/previous/tally.ts';
import { SQLITE_TABLES } from '../../electron/engine/databases/sqlite/file/dialect.ts';
import { SQLITE_HASH } from '../../electron/engine/databases/sqlite/file/sqlite-rows.ts';

const DAY_MS = 86_400_000;
const FIRST_NIGHT = Date.parse('2026-03-01T02:00:00Z');
const Rows = z.array(z.array(z.unknown()));

/** The SQL function `chance(N)` returns a repeatable random integer below N. */
export function openShop(schema: string, seed = 1) {
  const dataDir = mkdtempSync(join(tmpdir(), 'shop-nights-'));
  const database = new Database(':memory:');
  onTestFinished(() => {
    database.close();
    rmSync(dataDir, { recursive: true });
  });
  // The key decides which rows are sampled.
  mkdirSync(join(dataDir, 'counts'));
  writeFileSync(join(dataDir, 'counts', 'key'), Buffer.alloc(32, seed));
  const store = new CountsStore(dataDir);
  let state = seed;
  database.function('chance', (below: unknown) => (state = (state * 48_271) % 2_147_483_647) % Number(below));
  database.function(SQLITE_HASH.name, SQLITE_HASH.compute);
  database.exec(schema);
  const queries: string[] = [];
  const query = async (sql: string): Promise<string> => {
    queries.push(sql);
    return Rows.parse(database.prepare(sql).raw().all())
      .map((row) => row.join('\t'))
      .join('\n');
  };
  let nights = 0;

  async function backUp(sql = '', days = 1): Promise<CountedBackup> {
    database.exec(sql);
    nights += days;
    const madeMs = FIRST_NIGHT + nights * DAY_MS;
    const tables: CountedTable[] = [];
    await SQLITE_TABLES.count({ query, files: undefined, madeMs, now: madeMs }, (table) => tables.push(table));
    const tally = new Tally(store.key());
    tally.noteTables(SQLITE_TABLES, tables);
    await tally.noteRows(SQLITE_TABLES, { query }, new AbortController().signal);
    return { name: `night-${nights}`, madeMs, size: 1, counts: tally.counts };
  }
  const test = (copy: CountedBackup, isComplete = true): Comparison | null =>
    compareWithReference(store, 'shop', copy, { stamp: copy.madeMs, isComplete });

  return {
    dataDir,
    store,
    replaceHash: (compute: (text: unknown) => number): void => void database.function(SQLITE_HASH.name, compute),
    queries,
    backUp,
    test,
    /** Runs the day's SQL, tests that night's backup, and returns its changes as "KIND: TEXT". */
    async night(sql = '', days = 1): Promise<string[]> {
      return test(await backUp(sql, days))?.changes.map(({ kind, text }) => `${kind}: ${text}`) ?? [];
    },
    acceptLatest(): void {
      for (const copy of store.copiesOf('shop').slice(-1)) store.keep('shop', { ...copy, standing: 'accepted' });
    },
  };
}

/** Returns a subquery with the numbers from 1 to `count` in the column `i`. */
export const numbers = (count: number): string =>
  `(WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${count}) SELECT i FROM n)`;
