// @needs conda, mariadb, postgres, restic, root, sshd
/** A dump in a repository is restored and loaded on its target, a real SSH host behind a proxy that counts the bytes. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { startTempMariaDb } from '../../electron/engine/databases/mysql/server/temp-mariadb.ts';
import { listAddedServers } from '../../electron/engine/backups/servers/added-servers.ts';
import { DOWNLOAD_MS } from '../support/conda-programs.ts';
import { folderWithServer } from '../support/kit-server.ts';
import { type MariaDbSource, startMariaDbSource } from '../support/mariadb.ts';
import { type FaultyProxy, startFaultyProxy } from '../support/object-store.ts';
import { type Source, startSource } from '../support/postgres.ts';
import { makeBench } from '../support/probe.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { RestoreBench, type RestoreRun } from '../support/restore-step.ts';
import { shellIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { type SshHost, SshLab } from '../support/ssh-host.ts';

useCheapScryptStandIn();

const KEY = 'the made-up key of the repository';
const ON_TARGET = 'The target restored the dump with restic.';
const TABLES = ['invoices', 'payments'];

let lab: SshLab;
let host: SshHost;
let link: FaultyProxy;
let bench: RestoreBench;

beforeAll(async () => {
  lab = new SshLab();
  host = await lab.onLoopback();
});
afterAll(() => lab.close());
beforeEach(async () => {
  link = await startFaultyProxy(host.port);
  writeFileSync(lab.knownHosts, `[127.0.0.1]:${new URL(link.endpoint).port} ${host.publicKey()}\n`);
  bench = new RestoreBench({ HOME: lab.home, KEY });
});
afterEach(async () => {
  await link.stop();
  bench.cli.remove();
});

const output = (): string => shellIn(bench.cli, 'grep -rah -e "target restored" -e "target cannot" data || :');
const leftovers = (): string => shellIn(bench.cli, 'find /var/tmp -maxdepth 1 -name ".blackstart*" -newer repo/config');

function restore(name: string, dump: Buffer, database: object, step: object = {}): Promise<RestoreRun> {
  mkdirSync(bench.at('dumps'));
  writeFileSync(bench.at(`dumps/${name}`), dump);
  writeFileSync(bench.at('dumps/notes.txt'), 'Not a dump.');
  resticInitStandIn(bench.at('repo'), KEY);
  shellIn(bench.cli, `RESTIC_PASSWORD='${KEY}' restic -q --no-cache -r repo backup dumps`);
  const server = { ssh: 'root@127.0.0.1', port: Number(new URL(link.endpoint).port) };
  const backups = { nightly: { at: bench.at('repo'), key: 'key', only: `dumps/${name}` } };
  const places = { server, db: { ...database, on: 'server' } };
  bench.write({ backups, places, secrets: { key: { sources: [{ env: 'KEY' }] } } }, [
    { backup: 'nightly', on: 'db', ...step },
  ]);
  return bench.run('live', '--fetch-on-target');
}

function expectLoadedOnTarget(run: RestoreRun, amount: string): void {
  expect(run.status, run.why).toBe(0);
  expect(output()).toContain(ON_TARGET);
  expect(run.events('backup.restored')).toMatchObject([{ amount }]);
  // The rows have 5 MB even when compressed.
  expect(link.bytes()).toBeLessThan(500_000);
  expect(leftovers()).toBe('');
}

describe('PostgreSQL', () => {
  const STATE = `SELECT concat_ws(' ', ${TABLES.map((table) => `(SELECT md5(string_agg(t::text, '' ORDER BY id)) FROM ${table} t)`).join(', ')},
    (SELECT string_agg(indexdef, ',' ORDER BY indexname) FROM pg_indexes WHERE schemaname = 'public'),
    (SELECT string_agg(conname, ',' ORDER BY conname) FROM pg_constraint WHERE contype = 'f'),
    (SELECT last_value FROM payments_id_seq))`;
  const scratch = makeBench();
  let source: Source;
  const placeOf = (postgres: string) => {
    const { host: address, port, user } = source.server;
    return { postgres, host: address, port, user, as: 'postgres' };
  };

  beforeAll(async () => {
    const create = (table: string): string => `CREATE TABLE ${table} (id serial PRIMARY KEY, note text, parent int);
      INSERT INTO ${table} (note, parent) SELECT E'ä\\n\\\\.\\n\\\\' || (SELECT string_agg(md5(n::text || m), '') FROM generate_series(1, 40) m), n
      FROM generate_series(1, 4000) n; CREATE INDEX ON ${table} (parent);`;
    source = await startSource(
      scratch,
      `${TABLES.map(create).join('')} ALTER TABLE payments ADD FOREIGN KEY (parent) REFERENCES invoices;
      CREATE TABLE few AS SELECT 1 AS id`,
    );
  });
  afterAll(async () => {
    await source.server.stop();
    scratch.remove();
  });

  it.each([
    ['plain.sql.gz', () => gzipSync(source.dump([]))],
    ['custom.dump', () => source.dump(['--format=custom'])],
  ])('loads %s by table', async (name, dump) => {
    const database = name.replace(/\..*/u, '');
    expectLoadedOnTarget(await restore(name, dump(), placeOf(database)), '3 tables with 8,001 rows');
    expect(await source.server.query(STATE, database)).toBe(await source.server.query(STATE));
  });

  it('streams an archive whose blocks contain statements', async () => {
    const run = await restore('inserts.dump', source.dump(['-Fc', '--inserts', '-t', 'few']), placeOf('inserts'));
    expect(run.status, run.why).toBe(0);
    expect(output()).toContain('Its rows may contain statements');
    expect([await source.server.query('SELECT id FROM few', 'inserts'), leftovers()]).toEqual(['1', '']);
  });

  it('lets this laptop call a dump truncated, and changes nothing', async () => {
    const run = await restore('cut.dump', source.dump(['--format=custom']).subarray(0, 3_000_000), placeOf('ampora'));
    expect([run.status, run.why]).toEqual([1, expect.stringContaining('truncated')]);
    expect(await source.server.query("SELECT count(*) FROM pg_database WHERE datname LIKE 'ampora%'")).toBe('1');
    expect(await source.server.query('SELECT count(*) FROM payments')).toBe('4000');
  });
});

describe('MariaDB', () => {
  const stateOf = (server: MariaDbSource, database: string): string =>
    server.sql(`USE ${database}; SELECT sum(crc32(concat(id, note))) FROM invoices; SHOW CREATE TABLE payments`);
  const placeOf = (server: MariaDbSource, mysql: string) => ({
    mysql,
    options: bench.cli.write('my.cnf', `[client]\nsocket=${server.socket}\nuser=root\n`),
  });
  let source: MariaDbSource;
  let dump: Buffer;

  beforeAll(async () => {
    source = await startMariaDbSource();
    const create = (table: string): string => `CREATE TABLE ${table} (id int PRIMARY KEY, note blob, KEY (note(8)));
      INSERT INTO ${table} SELECT seq, concat(random_bytes(1000), ');\\n') FROM seq_1_to_4500;`;
    source.sql(`CREATE DATABASE ledger; USE ledger; ${TABLES.map(create).join('')}`);
    dump = source.dump(['--databases', 'ledger']);
  });
  afterAll(() => source.stop());

  it('loads all databases in the order of the dump, because that load cannot be repeated', async ({
    onTestFinished,
  }) => {
    const empty = await startMariaDbSource();
    onTestFinished(() => empty.stop());
    const run = await restore('all.sql', dump, placeOf(empty, 'ledger'), { all_databases: true });
    expectLoadedOnTarget(run, '2 tables with 9,000 rows');
    expect(stateOf(empty, 'ledger')).toBe(stateOf(source, 'ledger'));
    // The dump alters each table twice. A session of its own would do so too.
    expect(empty.sql("SHOW GLOBAL STATUS LIKE 'Com_alter_table'")).toBe('Com_alter_table\t4\n');
  });

  it('replaces a database, and keeps the previous one', async () => {
    source.sql('CREATE DATABASE live; CREATE TABLE live.old SELECT 1 AS id');
    const run = await restore('ledger.sql', dump, placeOf(source, 'live'));
    expectLoadedOnTarget(run, '2 tables with 9,000 rows');
    expect(stateOf(source, 'live')).toBe(stateOf(source, 'ledger'));
    expect(source.sql(`SELECT id FROM ${String(run.events('backup.restored')[0]?.['kept'])}.old`)).toBe('1\n');
  });
});

it('loads a dump of MySQL that is compressed with zstd', { timeout: DOWNLOAD_MS }, async ({ onTestFinished }) => {
  const kit = await folderWithServer('mysql@9.6');
  onTestFinished(() => kit.remove());
  const scratch = makeBench();
  onTestFinished(scratch.remove);
  const [mysql = null] = listAddedServers(kit.data, 'mysql');
  const server = await startTempMariaDb(scratch.context(), scratch.folder, { mysql });
  onTestFinished(() => server.stop());
  const create = (table: string): string => `CREATE TABLE ${table} (id int PRIMARY KEY, note blob, KEY (note(8)));
    INSERT INTO ${table} WITH RECURSIVE ids AS (SELECT 1 AS id UNION ALL SELECT id + 1 FROM ids WHERE id < 4500)
    SELECT id, concat(random_bytes(1000), ');\\n') FROM ids;`;
  const setUp = 'SET cte_max_recursion_depth = 4500; CREATE DATABASE ledger; USE ledger;';
  await server.query(`${setUp} ${TABLES.map(create).join('')}`, 'mysql');
  const [mysqldump = ''] = server.dumpCommand([]).argv;
  const dump = execFileSync(mysqldump, [`--defaults-file=${server.options}`, 'ledger'], { maxBuffer: 2 ** 28 });

  const run = await restore('ledger.sql.zst', zstdCompressSync(dump), { mysql: 'live', options: server.options });
  expectLoadedOnTarget(run, '2 tables with 9,000 rows');
  const stateOf = (database: string): Promise<string> =>
    server.query('SELECT sum(crc32(concat(id, note))) FROM invoices; SHOW CREATE TABLE payments', database);
  expect(await stateOf('live')).toBe(await stateOf('ledger'));
});
