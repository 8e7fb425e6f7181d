// @needs mariadb, redis, sqlite3
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { withOrigins } from '../../../../electron/engine/comparison/databases/origins.ts';
import type { DatabaseFile } from '../../../../electron/engine/databases/measuring.ts';
import { measureFile } from '../../../../electron/engine/databases/sqlite/measure-file.ts';
import { damaged, fuzz } from '../../../support/fuzz.ts';
import { startMariaDbSource } from '../../../support/mariadb.ts';
import { compareMeasured, itemsWith, measureLocalDatabase } from '../../../support/measure-databases.ts';
import { execute, startRedis } from '../../databases/fixtures.ts';
import { backUp, contentAges, makeFolder } from './dumps.ts';

async function startInn() {
  const server = await startMariaDbSource();
  onTestFinished(() => server.stop());
  const env = { PATH: process.env['PATH'] ?? '', MYSQL_UNIX_PORT: server.socket, HOME: makeFolder() };
  execute(['sh', '-c', 'cat >~/.my.cnf'], env, `[client]\nsocket=${server.socket}\n`);
  return { server, local: { engine: 'mysql', name: 'inn', env } as const };
}

it('names old content in a MariaDB dump, and the options for its events and row history', async () => {
  const { server, local } = await startInn();
  const arrive = (
    hours: string,
  ): string => `INSERT INTO guests (\`it's created\`) SELECT now() - INTERVAL seq HOUR FROM seq_${hours};
    INSERT INTO meals SELECT unix_timestamp() - seq * 3600 FROM seq_${hours};`;
  server.sql(`SET GLOBAL time_zone = '-07:00'; CREATE DATABASE inn; USE inn;
    CREATE TABLE guests (id int AUTO_INCREMENT PRIMARY KEY, \`it's created\` datetime); CREATE TABLE meals (served_at int unsigned);
    CREATE TABLE rates (n int) WITH SYSTEM VERSIONING; INSERT INTO rates VALUES (1); UPDATE rates SET n = 2;
    CREATE TABLE taxes (n int, s timestamp(6) AS ROW START, e timestamp(6) AS ROW END, PERIOD FOR SYSTEM_TIME (s, e)) WITH SYSTEM VERSIONING;
    CREATE EVENT audit ON SCHEDULE EVERY 1 WEEK DO SET @n = 1; ${arrive('2000_to_120')}`);
  const plain = server.dump(['inn']);
  const full = server.dump(['--events', '--dump-history', 'inn']);
  const backup = await backUp(local, 'mysqldump', () => full, 1_100);
  const production = await measureLocalDatabase(local);
  expect(compareMeasured(production, backup)).toMatchObject([{ result: 'matches' }]);
  server.sql(`USE inn; ${arrive('119_to_0')}`);
  const stale = compareMeasured(await measureLocalDatabase(local), backup);
  expect(stale).toMatchObject([{ result: 'different', found: expect.stringMatching(/guests, meals|meals, guests/u) }]);
  expect(contentAges(stale)).toEqual([5]);

  const lostWith = async (dump: Buffer) => {
    server.sql(`DROP DATABASE inn; CREATE DATABASE inn; USE inn;\n${dump.toString()}
      DO sleep(0.5); UPDATE rates SET n = 3;`);
    const rebuilt = withOrigins(await measureLocalDatabase(local), backup, () => undefined);
    return compareMeasured(production, rebuilt, { subject: 'live' }).filter(({ result }) => result === 'different');
  };
  expect(await lostWith(full)).toEqual([]);
  expect(await lostWith(plain)).toMatchObject([
    { item: 'Row history of rates in inn', found: expect.stringContaining('--dump-history') },
    { item: 'Event audit in inn', found: expect.stringContaining('--events') },
  ]);
});

it('names the MariaDB tables that a dump filters or skips, and no others', async () => {
  const { server, local } = await startInn();
  const key = 'id int AUTO_INCREMENT PRIMARY KEY';
  server.sql(`CREATE DATABASE inn; USE inn;
    CREATE TABLE stays (${key}) SELECT seq AS n FROM seq_1_to_50000;
    CREATE TABLE \`it's; \`\`odd\` SELECT seq AS n FROM seq_1_to_40;
    CREATE TABLE rooms SELECT 1 AS n;
    CREATE TABLE bills (n int, created_at datetime) SELECT seq AS n, now() - INTERVAL 30 DAY + INTERVAL seq % 2 * 20 DAY AS created_at FROM seq_1_to_40;
    CREATE TABLE imports (n int, created_at datetime) SELECT 2 AS n, now() - INTERVAL 5 DAY AS created_at;
    CREATE TABLE jobs (${key}) SELECT seq AS n FROM seq_1_to_90; DELETE FROM jobs;`);
  const backup = await backUp(
    local,
    'mysqldump',
    () => server.dump(['--where=n % 2 = 0', '--ignore-table=inn.rooms', 'inn']),
    1_100,
  );
  server.sql(`USE inn; INSERT INTO stays (n) VALUES (1); INSERT INTO bills VALUES (1, now()); CREATE TABLE added SELECT 1 AS n;
    INSERT INTO jobs (n) SELECT seq FROM seq_1_to_60; INSERT INTO imports SELECT seq, '2020-02-02' FROM seq_1_to_900;`);
  const rows = compareMeasured(await measureLocalDatabase(local), backup);
  const tables = (...names: string[]) => names.map((name) => `Table ${name} in inn`);
  expect(itemsWith('different', rows)).toEqual(tables('bills', "it's; `odd", 'rooms', 'stays'));
  expect(itemsWith('not-compared', rows)).toEqual(tables('added', 'imports', 'jobs'));
});

it('ignores Redis keys that expire, and names a stale snapshot and an empty server', async () => {
  const server = await startRedis(makeFolder());
  const local = { engine: 'redis', name: 'db', env: server.env } as const;
  const set = (count: number, args: string) =>
    server.ask('eval', `for n = 1, ${count} do redis.call('set', ${args}) end`, '0');
  set(20, "'cart' .. n, 1");
  set(300, "'session' .. n, 1, 'ex', 9000");
  const snapshot = server.dump();
  const backup = await backUp(local, 'redis', () => snapshot);
  set(900, "'session' .. n, 1, 'ex', 9000");
  expect(compareMeasured(await measureLocalDatabase(local), backup)).toMatchObject([{ result: 'matches' }]);

  set(200, "'cart' .. n, 1");
  const stale = await backUp(local, 'redis', () => snapshot, 2_200);
  const production = await measureLocalDatabase(local);
  expect(compareMeasured(production, backup)).toMatchObject([{ result: 'not-compared' }]);
  expect(itemsWith('different', compareMeasured(production, stale))).toEqual(['Keyspace db0 in db']);
  server.ask('flushall');
  const rows = compareMeasured(production, await measureLocalDatabase(local), { subject: 'rehearsal' });
  expect(itemsWith('different', rows)).toEqual(['Keyspace db0 in db']);
});

const sqlite = (file: string, ...commands: string[]) =>
  execute(['sqlite3', file, '.dbconfig no_ckpt_on_close on', ...commands]);

it('samples a large SQLite file and its log without touching them, and tells lost rows from a queue', async () => {
  const folder = makeFolder();
  const name = join(folder, 'wiki.db');
  const local = { engine: 'sqlite', name } as const;
  const refill = 'DELETE FROM jobs; INSERT INTO jobs SELECT random() FROM generate_series(1, 70);';
  sqlite(
    name,
    `CREATE TABLE pages (id INTEGER PRIMARY KEY AUTOINCREMENT, body);
    INSERT INTO pages SELECT value, zeroblob(value % 150) FROM generate_series(1, 80000);
    CREATE VIRTUAL TABLE search USING fts5 (body); INSERT INTO search VALUES ('x'); PRAGMA journal_mode = wal;
    CREATE TABLE tags (name PRIMARY KEY /* ${'long '.repeat(900)} */) WITHOUT ROWID;
    INSERT INTO tags SELECT 'tag' || value FROM generate_series(1, 3000); CREATE TABLE jobs (n); ${refill}`,
  );
  const stamps = () => readdirSync(folder).map((file) => [file, statSync(join(folder, file)).ctimeMs]);
  const untouched = stamps();
  const before = await measureLocalDatabase(local);
  expect(stamps()).toEqual(untouched);
  const tables = before.flatMap((entry) => (entry.kind === 'database' ? entry.tables : []));
  expect(tables.find((table) => table.name === 'tags')?.rows).toEqual({ estimate: 3000, min: 3000, max: 3000 });
  expect(tables[0]?.rows?.min).toBeLessThan(80_000);
  expect(tables[0]?.rows?.max).toBeGreaterThan(80_000);

  const backup = await backUp(local, 'sqlite', () => {
    const copy = join(makeFolder(), 'copy.db');
    sqlite(name, `VACUUM INTO '${copy}'`);
    sqlite(copy, 'DELETE FROM pages WHERE id % 2; DELETE FROM tags; DELETE FROM jobs');
    return readFileSync(copy);
  });
  sqlite(name, refill);
  const rows = compareMeasured(await measureLocalDatabase(local), backup, { history: [before] });
  expect(itemsWith('different', rows)).toEqual(['Table pages in wiki.db', 'Table tags in wiki.db']);
  const missing = await measureLocalDatabase({ ...local, name: join(makeFolder(), 'wiki.db') });
  expect(itemsWith('different', compareMeasured(before, missing, { subject: 'live' }))).toEqual(['Database wiki.db']);
});

it('measures or rejects a corrupt SQLite file, and never throws', () => {
  const name = join(makeFolder(), 'small.db');
  sqlite(
    name,
    'PRAGMA page_size = 512; CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT); INSERT INTO t SELECT value FROM generate_series(1, 200)',
  );
  return fuzz(damaged(readFileSync(name)), { rounds: 300 }, async (bytes) => {
    const fileStandIn: DatabaseFile = {
      stat: async (suffix) => (suffix === '' ? { size: bytes.length, changedBy: 0 } : null),
      read: async (suffix, size, blocks) =>
        Buffer.concat(suffix === '' ? blocks.map((block) => bytes.subarray(block * size, (block + 1) * size)) : []),
    };
    await expect(measureFile(fileStandIn, String)).resolves.toBeDefined();
  });
});
