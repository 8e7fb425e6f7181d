// @needs postgres
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { withLatestDates, withOrigins } from '../../../../electron/engine/comparison/databases/origins.ts';
import { compareMeasured, itemsWith, localPostgres, measureLocalDatabase } from '../../../support/measure-databases.ts';
import { type Source, startSource } from '../../../support/postgres.ts';
import { makeBench } from '../../../support/probe.ts';
import { execute } from '../../databases/fixtures.ts';
import { backUp, contentAges } from './dumps.ts';

const bench = makeBench();
let source: Source;
beforeAll(async () => {
  source = await startSource(bench, 'SELECT 1');
});
afterAll(async () => {
  await source.server.stop();
  bench.remove();
});

function createDatabase(name: string) {
  const { host, port, user } = source.server;
  const env = { PGHOST: host, PGPORT: String(port), PGUSER: user, PGDATABASE: name };
  execute(['createdb', name], env);
  const local = localPostgres({ host, port, user, database: name });
  return {
    env,
    sql: (statements: string) => execute(['psql', '-Xq', '-v', 'ON_ERROR_STOP=1'], env, statements),
    measure: () => measureLocalDatabase(local),
    dump: (...options: string[]) =>
      backUp(local, 'postgres-custom', () => execute(['pg_dump', '-Fc', ...options], env)),
    dumpPlain: () => backUp(local, 'postgres-plain', () => execute(['pg_dump', '--no-owner'], env)),
    tables: (...tables: string[]) => tables.map((table) => `Table ${table} in ${name}`),
  };
}

const fill = (table: string, rows: number): string => `INSERT INTO ${table} (n) SELECT generate_series(1, ${rows});`;
const keyed = (table: string, rows: number): string =>
  `CREATE TABLE ${table} (id serial PRIMARY KEY, n int); ${fill(table, rows)}`;
const keyless = (table: string, rows: number): string => `CREATE TABLE ${table} (n int); ${fill(table, rows)}`;

it('names what a dump leaves out on the first night, and keeps the ids while the tables grow', async () => {
  const { sql, measure, dump, tables } = createDatabase('a "library"');
  sql(`${keyed('books', 100)} ${keyed('fines', 40)} ${keyless('"it\'s\\%s"', 3)} ${keyless('scans', 200_000)}
    CREATE TABLE loans (n int) PARTITION BY RANGE (n);
    CREATE TABLE loans_1 PARTITION OF loans FOR VALUES FROM (1) TO (10);
    CREATE TABLE loans_2 PARTITION OF loans DEFAULT; ${fill('loans', 500)}
    CREATE SCHEMA audit; ${keyless('audit.visits', 5)} ${keyless('notes', 40)}`);
  const backup = await dump('--exclude-table-data=(fines|notes|scans|loans_1)', '--exclude-schema=audit');
  sql(fill('fines', 5));
  const first = await measure();
  const rows = compareMeasured(first, backup);
  expect(itemsWith('different', rows)).toEqual(tables('audit.visits', 'fines', 'loans_1', 'notes', 'scans'));
  expect(rows).toHaveLength(5);

  sql(`${fill('fines', 500)} ${fill('audit.visits', 500)}`);
  const later = compareMeasured(await measure(), backup);
  expect(later.map(({ difference }) => difference)).toEqual(rows.map(({ difference }) => difference));
});

it('raises no alarm for changes after a dump, and decides with the next one', async () => {
  const { sql, measure, dump, tables } = createDatabase('busy');
  sql(`${keyed('orders', 3)} ${keyless('imports', 0)} ${keyed('logs', 900)} ${keyless('old_name', 50)} ${keyed('dropped', 9)}
    ${keyed('jobs', 300)} DELETE FROM jobs; ${keyless('sessions', 300)} DELETE FROM sessions; VACUUM ANALYZE;`);
  const backup = await dump();
  const refill = `${fill('jobs', 80)} ${fill('sessions', 80)}`;
  sql(`${fill('orders', 5_000)} ${fill('imports', 5_000)} DELETE FROM logs WHERE id > 5; ${refill}
    ALTER TABLE old_name RENAME TO new_name; DROP TABLE dropped; ${keyed('added', 30)} ANALYZE;`);
  const first = await measure();
  expect(new Set(compareMeasured(first, backup).map(({ result }) => result))).toEqual(new Set(['not-compared']));

  sql('DELETE FROM jobs; DELETE FROM sessions;');
  const next = await dump('--exclude-table-data=imports', '--exclude-table=added');
  sql(`${refill} UPDATE imports SET n = 0; ${fill('orders', 9_000)}`);
  const rows = compareMeasured(await measure(), next, { history: [first] });
  expect(itemsWith('different', rows)).toEqual(tables('added', 'imports'));
  expect(itemsWith('expected', rows)).toEqual(tables('jobs', 'orders', 'sessions'));
  expect(itemsWith('different', compareMeasured(first, next))).toEqual(tables('added', 'imports'));
});

it('names a table with as many other rows, but not one that changed after the dump', async () => {
  const named = (table: string, prefix: string): string =>
    `CREATE TABLE ${table} AS SELECT n, '${prefix}' || n AS "it's\\ %s" FROM generate_series(1, 40) n;`;
  const shared = ['wards', 'rewritten', 'extended'].map((table) => named(table, 'Ward ')).join(' ');
  const production = createDatabase('clinic');
  const staging = createDatabase('anonymised');
  production.sql(`${named('patients', 'Åsa ')} ${shared} ANALYZE;`);
  staging.sql(`${named('patients', 'Test ')} ${shared}`);
  const backup = (await staging.dump()).map((entry) => ({ ...entry, item: 'database:db/clinic' }));
  production.sql(`UPDATE rewritten SET "it's\\ %s" = n; ALTER TABLE extended ADD note text DEFAULT 'new';`);
  expect(itemsWith('different', compareMeasured(await production.measure(), backup))).toEqual(
    production.tables('patients'),
  );
});

it('dates a dump by its content, in a large table too, and from the rebuilt tables', async () => {
  const { sql, measure, dump } = createDatabase('ferry');
  const book = (from: number, to: number): string => `
    INSERT INTO trips ("sailed at") SELECT now() - n * interval '1 hour' FROM generate_series(${from}, ${to}, -1) n;
    INSERT INTO fares SELECT extract(epoch FROM now()) * 1000 - n * 36e5 FROM generate_series(least(900, ${from}), ${to}, -1) n;`;
  sql(`CREATE TABLE trips (id serial PRIMARY KEY, due date, "sailed at" timestamp); CREATE TABLE fares (created bigint);
    ${book(90_000, 96)}`);
  const backup = await dump();
  const rebuilt = await measure();
  sql(book(95, 0));
  const production = await measure();
  const rows = compareMeasured(production, backup);
  expect(rows).toMatchObject([{ result: 'different', found: expect.stringMatching(/trips, fares|fares, trips/u) }]);
  expect(contentAges(rows)).toEqual([4]);
  const counted = backup.map((entry) =>
    entry.kind === 'database'
      ? { ...entry, tables: entry.tables.map((one) => ({ name: one.name, rows: one.rows })) }
      : entry,
  );
  expect(compareMeasured(production, counted)).toMatchObject([{ result: 'not-compared' }]);
  expect(contentAges(compareMeasured(production, withLatestDates(counted, rebuilt)))).toEqual([4]);
});

it('names a dump without privileges', async () => {
  const { sql, measure, dump, dumpPlain } = createDatabase('granted');
  sql(`${keyed('loans', 3)} CREATE USER reporter; GRANT SELECT ON loans TO reporter;`);
  const history = [await measure()];
  const backups = [await dump(), await dumpPlain(), await dump('--no-acl')];
  const production = await measure();
  const named = backups.map((backup) => itemsWith('different', compareMeasured(production, backup, { history })));
  expect(named).toEqual([[], [], ['Grants in granted']]);
});

it('names what a rebuilt server lacks, but not a drained queue or a setting that is held back', async () => {
  const { sql, measure, dump, tables } = createDatabase('club');
  sql(`CREATE EXTENSION citext; CREATE ROLE clerk; ${keyed('members', 60)} CREATE INDEX by_n ON members (n);
    ${keyed('jobs', 300)} DELETE FROM jobs WHERE id <= 250; ${keyed('dues', 20)}
    CREATE USER mailer; GRANT SELECT, UPDATE ON members TO mailer; CREATE USER auditor; GRANT SELECT ON members, dues TO auditor;
    ALTER SYSTEM SET cursor_tuple_fraction = 0.5; ALTER SYSTEM SET archive_timeout = 600; SELECT pg_reload_conf();
    ALTER DATABASE club SET app.token = 'hunter2';`);
  const backup = await dump();
  const production = await measure();
  expect(JSON.stringify(production)).not.toContain('hunter2');
  sql(`DROP EXTENSION citext; DROP ROLE clerk; DROP INDEX by_n; DELETE FROM jobs; DELETE FROM members WHERE id > 20; DROP TABLE dues;
    ALTER SYSTEM RESET ALL; SELECT pg_reload_conf(); ALTER DATABASE club RESET ALL; REVOKE UPDATE ON members FROM mailer;`);
  const rebuilt = await measure();

  const data = compareMeasured(backup, rebuilt, { reference: 'backup', subject: 'live', history: [production] });
  expect(itemsWith('different', data)).toEqual(tables('dues', 'members'));
  expect(itemsWith('expected', data)).toEqual(tables('jobs'));
  const rest = compareMeasured(
    production,
    withOrigins(rebuilt, backup, () => undefined),
    { subject: 'live' },
  );
  expect(itemsWith('different', rest)).toEqual([
    'Account clerk of db',
    'Extension citext in club',
    'Index by_n in club',
    'Privileges of mailer in club',
    'Setting app.token in club of db',
    'Setting cursor_tuple_fraction of db',
  ]);
  const period = backup.find((entry) => entry.kind === 'database')?.period;
  const fromFiles = compareMeasured(
    production,
    withOrigins(rebuilt, [], () => period),
    { subject: 'live' },
  );
  expect(fromFiles).toEqual(expect.arrayContaining(data));
});

it('ignores stale statistics, and does not wait for a locked table', async () => {
  const { sql, measure, env } = createDatabase('stale');
  sql(`${keyless('emptied', 120_000)} ANALYZE emptied; DELETE FROM emptied; ${keyless('locked', 1)}
    ${keyless('parent', 2)} CREATE TABLE chunk () INHERITS (parent); ${fill('chunk', 5)}`);
  const holder = spawn('psql', ['-XqAt'], { env: { ...process.env, ...env } });
  onTestFinished(() => void holder.kill());
  holder.stdin.write('BEGIN; LOCK locked; SELECT 1;\n');
  await once(holder.stdout, 'data');
  const tables = (await measure()).flatMap((entry) => (entry.kind === 'database' ? entry.tables : []));
  const counts = Object.fromEntries(tables.map(({ name, rows }) => [name, rows?.estimate ?? null]));
  expect(counts).toEqual({ emptied: 0, locked: null, parent: 7 });
});
