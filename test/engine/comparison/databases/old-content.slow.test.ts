// @needs sqlite3
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { HOUR_MS } from '../../../../electron/contract/wording.ts';
import type { MeasuredDatabases } from '../../../../electron/engine/comparison/databases/measured.ts';
import { compareMeasured, measureLocalDatabase } from '../../../support/measure-databases.ts';
import { execute } from '../../databases/fixtures.ts';
import { backUp, contentAges, makeFolder } from './dumps.ts';

/** Adds a row for each hour between two ages. */
const add = (oldest: number, latest: number, table = 'loans'): string =>
  `INSERT INTO ${table} (lent_at) SELECT datetime('now', value || ' hours') FROM generate_series(${-oldest}, ${-latest});`;
const tag = (rows: number): string => `INSERT INTO tags (n) SELECT value FROM generate_series(1, ${rows});`;
const RETAG = 'UPDATE tags SET n = 7 WHERE id = 1';

function createLibrary(content: string) {
  const local = { engine: 'sqlite', name: join(makeFolder(), 'library.db') } as const;
  const sql = (command: string) => execute(['sqlite3', local.name, '.dbconfig no_ckpt_on_close on', command]);
  sql(`CREATE TABLE loans (id INTEGER PRIMARY KEY, fee decimal(4, 2) DEFAULT ',', -- due, or not
      twice AS (fee * 2), due_date, "lent_at" text);
    CREATE TABLE visits (lent_at); CREATE TABLE tags (id INTEGER PRIMARY KEY AUTOINCREMENT, n); ${content}`);
  return {
    sql,
    read: () => readFileSync(local.name),
    measure: () => measureLocalDatabase(local),
    backUp: (bytes = readFileSync(local.name)) => backUp(local, 'sqlite', () => bytes),
  };
}

const later = (measured: MeasuredDatabases, hours: number): MeasuredDatabases =>
  measured.map((entry) => (entry.kind === 'database' ? { ...entry, at: entry.at + hours * HOUR_MS } : entry));

it.each([
  ['a week of rows', add(3000, 168), add(167, 0), 'different', [7]],
  [
    'a week of rows, while as many old ones were deleted',
    add(3000, 168),
    `${add(167, 0)} DELETE FROM loans WHERE id <= 168`,
    'different',
    [7],
  ],
  ['the hours that a job takes', add(3000, 6), add(5, 0), 'expected', [0]],
  ['an import of old records', add(9000, 168), `${add(5000, 4000)} ${add(100, 0)}`, 'not-compared', []],
  ['an import of the following weeks', add(9000, 900), add(899, 400), 'not-compared', []],
  ['an import beside a table in use', `${add(3000, 168)} ${add(9, 0, 'visits')}`, add(167, 0), 'not-compared', []],
  ['undated rows', tag(500), tag(20), 'not-compared', []],
  ['nothing but deletions', add(3000, 168), 'DELETE FROM loans WHERE id > 2700', 'expected', []],
])('judges a first backup that lacks %s', async (_, content, change, result, ages) => {
  const library = createLibrary(content);
  const backup = await library.backUp();
  library.sql(change);
  const rows = compareMeasured(await library.measure(), backup);
  expect(rows).toMatchObject([{ result }]);
  expect(contentAges(rows)).toEqual(ages);
});

it.each([-11, 0, 13])('expects the later rows of a busy site whose clock is %i hours from UTC', async (zone) => {
  const library = createLibrary(add(3000, -zone));
  const backup = await library.backUp();
  library.sql(add(-zone - 1, -zone - 20));
  const rows = compareMeasured(later(await library.measure(), 20), backup);
  expect(rows).toMatchObject([{ result: 'expected', reason: 'changes since the backup' }]);
});

it.each([
  ['dated', add(9000, 900), add(899, 400)],
  ['undated', tag(500), tag(20)],
])('settles a doubt about %s rows with the next backup', async (_, content, change) => {
  const library = createLibrary(content);
  const old = library.read();
  library.sql(change);
  const history = [later(await library.measure(), -20)];
  const stale = await library.backUp(old);
  const sound = await library.backUp();
  library.sql(`${add(0, 0)} ${tag(1)}`);
  const production = await library.measure();
  expect(compareMeasured(production, stale, { history }).map(({ result }) => result)).toContain('different');
  expect(new Set(compareMeasured(production, sound, { history }).map(({ result }) => result))).toEqual(
    new Set(['expected']),
  );
});

it.each([100, 500_000])('names a copy of %i rows that lacks one more in the write-ahead log', async (rows) => {
  const library = createLibrary(`${tag(rows)} PRAGMA journal_mode = wal;`);
  const earlier = await library.backUp();
  library.sql(tag(1));
  const online = join(makeFolder(), 'online.db');
  library.sql(`.backup ${online}`);
  const history = [await library.measure()];
  const plain = await library.backUp();
  const complete = await library.backUp(readFileSync(online));
  const lacking = [{ item: 'Table tags in library.db', result: 'different', found: expect.stringContaining('-wal') }];
  const production = await library.measure();
  expect(compareMeasured(production, plain)).toMatchObject(lacking);
  expect(compareMeasured(production, complete)).toMatchObject([{ result: 'matches' }]);
  expect(compareMeasured(production, earlier).map(({ result }) => result)).not.toContain('different');
  library.sql(tag(1));
  expect(compareMeasured(await library.measure(), plain, { history })).toMatchObject(lacking);
});

it.each([
  ['rows', tag(400)],
  ['an update', 'UPDATE tags SET n = 0'],
  ['a table', 'CREATE TABLE shelves AS SELECT 1'],
  ['rows, before a checkpoint', tag(400), `${tag(9000)} PRAGMA wal_checkpoint(truncate);`],
  ['an update, before a checkpoint', 'UPDATE tags SET n = 0', `${tag(9000)} PRAGMA wal_checkpoint; ${tag(1)}`],
])('reports a first copy that omits a write-ahead log with %s', async (_, change, afterBackup = RETAG) => {
  const library = createLibrary(`${tag(3)} PRAGMA journal_mode = wal;`);
  const closed = await library.backUp();
  const online = join(makeFolder(), 'online.db');
  library.sql(`.backup ${online}`);
  const complete = await library.backUp(readFileSync(online));
  library.sql(change);
  const plain = await library.backUp();
  library.sql(afterBackup);
  const production = await library.measure();
  const differences = (backup: MeasuredDatabases) =>
    compareMeasured(production, backup).filter(({ result }) => result === 'different');
  expect(differences(plain)).toMatchObject([
    { found: expect.stringContaining('without its -wal file'), difference: { effect: 'at-risk' } },
  ]);
  expect([closed, complete].flatMap(differences)).toEqual([]);
});

it('accepts a plain copy of an open database that a checkpoint had completed', async () => {
  const library = createLibrary(`${tag(3)} PRAGMA journal_mode = wal;`);
  library.sql(`${tag(400)} PRAGMA wal_checkpoint;`);
  const plain = await library.backUp();
  expect(compareMeasured(await library.measure(), plain)).toMatchObject([{ result: 'matches' }]);
});
