import { DatabaseSync } from 'node:sqlite';
import { expect, it } from 'vitest';
import type { CountedTable } from '../../../electron/contract/restore-test.ts';
import { countTables } from '../../../electron/engine/backups/contents/count-tables.ts';
import { SQLITE } from '../../../electron/engine/databases/sqlite/file/dialect.ts';

const LATEST = Date.parse('2024-05-06T07:08:09Z');
const FORMS: Record<string, (ms: number) => string | number> = {
  text: (ms) => new Date(ms).toISOString(),
  seconds: (ms) => ms / 1000,
  milliseconds: (ms) => ms,
  microseconds: (ms) => ms * 1000,
};

it.each(Object.entries(FORMS))('finds the latest row by a query that fits on a line, for %s', async (_name, write) => {
  const database = new DatabaseSync(':memory:');
  database.exec('CREATE TABLE orders (created_at INTEGER); INSERT INTO orders VALUES (0), (NULL)');
  for (const ms of [LATEST - 86_400_000, LATEST, Date.parse('2200-01-01T00:00:00Z')])
    database.prepare('INSERT INTO orders VALUES (?)').run(write(ms));
  const query = async (sql: string): Promise<string> =>
    database
      .prepare(sql)
      .all()
      .map((row) => Object.values(row).join('\t'))
      .join('\n');
  const tables: CountedTable[] = [];
  await countTables(SQLITE, query, LATEST, (table) => tables.push(table));
  const saved = tables[0]?.newest?.query ?? '';
  expect(saved.length).toBeLessThan(170);
  expect(await query(saved)).toBe('2024-05-06 07:08:09');
});
