// @needs mariadb, postgres, restic
/** Tests the `restore` step against real PostgreSQL and MariaDB servers. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { describeOutage } from '../../electron/contract/outage-words.ts';
import { listFindings } from '../../electron/contract/place-tests.ts';
import { Report } from '../../electron/contract/report.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { testTargets } from '../../electron/engine/features/test-targets/test-targets.ts';
import { type MariaDbSource, startMariaDbSource } from '../support/mariadb.ts';
import { type Source, startSource } from '../support/postgres.ts';
import { makeBench } from '../support/probe.ts';
import { isLongRun } from '../support/property-seed.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { shellIn } from '../support/restore.ts';
import { filesWith } from '../support/secret-traces.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const ROW = 'keeper.private@example.org';
const LATEST = '2026-03-01T10:00:00.000Z';
/** More than a restore reads before it starts the load. */
const MANY_USERS = Array.from({ length: 8000 }, (_, index) => [index + 2, 'x'.repeat(1000)]);
const standIns = mkdtempSync(join(tmpdir(), 'stand-ins-'));

/** Like `kubectl exec`, the stub forwards stdin only with --stdin. */
const KUBECTL_STAND_IN = `#!/bin/sh
case "$*" in *"config view"*) printf 'test\\nhttps://cluster.invalid'; exit;; esac
while [ "$1" != -- ]; do [ "$1" = --stdin ] && input=yes; shift; done; shift
export TMPDIR=${standIns}
[ -n "$input" ] && exec "$@"; exec "$@" </dev/null
`;

const POD = { cluster: { kubernetes: 'test', namespace: 'shop' }, pod: { pod: 'db-0', on: 'cluster' } };

let bench: RestoreBench;
const save = (name: string, bytes: Buffer | string): void => writeFileSync(bench.at(`backups/${name}`), bytes);

async function openAfterOutage(): Promise<string[]> {
  await bench.cli.run('report', 'last', '--format', 'json', '-o', bench.at('report.json'));
  const { outage } = Report.parse(JSON.parse(readFileSync(bench.at('report.json'), 'utf8')));
  const { sections = [] } = outage === undefined ? {} : describeOutage(outage);
  return sections.find(({ title }) => title === 'Open items')?.paragraphs ?? [];
}

async function findingsOfPlace(): Promise<string[]> {
  const folder = openDataFolder({
    dataDir: bench.cli.data,
    runbookDirs: [bench.runbooks],
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: 'blackstart',
    env: process.env,
  });
  const tests = await testTargets(folder, 'whole', {}).finally(() => folder.close());
  return listFindings(tests, []).flatMap(({ findings }) => findings.map(({ words }) => words));
}

beforeAll(() => {
  writeFileSync(join(standIns, 'kubectl'), KUBECTL_STAND_IN);
  chmodSync(join(standIns, 'kubectl'), 0o755);
});
afterAll(() => rmSync(standIns, { recursive: true }));
beforeEach(() => {
  bench = new RestoreBench({ PATH: `${standIns}:${process.env['PATH'] ?? ''}`, KEY: 'the key of the backup' });
  mkdirSync(bench.at('backups'));
});
afterEach(() => {
  const traces = filesWith(bench.cli.data, ROW);
  const staged = bench.staged();
  bench.cli.remove();
  expect({ traces, staged }).toEqual({ traces: [], staged: [] });
});

describe('PostgreSQL', () => {
  const servers = makeBench();
  let source: Source;
  const dumps = new Map<string, Buffer>();
  const dump = (name: string): Buffer => dumps.get(name) ?? Buffer.alloc(0);
  const ask = (database: string, sql: string, user?: string) => source.server.query(sql, database, user);
  const namesLike = async (start: string): Promise<string[]> =>
    (await ask('postgres', `SELECT datname FROM pg_database WHERE datname LIKE '${start}%' ORDER BY 1`)).split('\n');
  const newest = 'SELECT max(created_at) FROM orders';

  function write(database: string, backup: object, more: { place?: object; step?: object; system?: object } = {}) {
    const { host, port, user } = source.server;
    const db = { postgres: database, host, port, user, ...more.place };
    const places = { db, ...POD };
    const backups = { database: { at: bench.at('backups/shop-*'), newest, ...backup } };
    bench.write({ backups, places, ...more.system }, [{ backup: 'database', on: 'db', ...more.step }]);
  }

  beforeAll(async () => {
    source = await startSource(
      servers,
      `CREATE ROLE app LOGIN PASSWORD 'its password'; CREATE ROLE "Read'er"; CREATE SCHEMA more AUTHORIZATION app;
      CREATE TYPE mood AS ENUM ('new'); CREATE TABLE users(id serial PRIMARY KEY, mail text); CREATE VIEW mails AS SELECT mail FROM users;
      CREATE TABLE orders(id int GENERATED BY DEFAULT AS IDENTITY, state mood, created_at timestamptz) PARTITION BY RANGE (id);
      CREATE TABLE all_orders PARTITION OF orders DEFAULT; CREATE FUNCTION one() RETURNS int RETURN 1; CREATE EXTENSION pg_buffercache;
      ALTER TABLE users OWNER TO app; ALTER TABLE orders OWNER TO app; ALTER TABLE all_orders OWNER TO app; GRANT SELECT ON users TO "Read'er";
      INSERT INTO users(mail) VALUES ('${ROW}'); INSERT INTO orders(state, created_at) SELECT 'new', '${LATEST}' FROM generate_series(1, 30)`,
    );
    const { host, port, user, programs } = source.server;
    const login = ['-h', host, '-p', String(port), '-U', user];
    dumps.set('archive', source.dump(['-Fc'])).set('plain', source.dump([]));
    dumps.set('bare', source.dump(['--no-owner', '--no-privileges', '--clean']));
    dumps.set('named', source.dump(['--create', '--clean']));
    dumps.set('server', execFileSync(join(programs.folder, 'pg_dumpall'), login));
    source.dump(['-Fd', '-f', join(standIns, 'folder')]);
  });
  afterAll(async () => {
    await source.server.stop();
    servers.remove();
  });

  it('swaps in the latest backup through a pod, keeps the old data, and logs backup and data loss', async () => {
    await ask('postgres', "CREATE DATABASE live OWNER app TEMPLATE template0 ENCODING 'LATIN1' LOCALE 'C'");
    await ask('live', `CREATE TABLE later(a int); REVOKE CONNECT ON DATABASE live FROM PUBLIC`);
    await ask(
      'live',
      'ALTER DATABASE live SET search_path = public, more; ALTER ROLE app IN DATABASE live SET work_mem = 777',
    );
    save('shop-2026-03-01.dump', 'an older one');
    save('shop-2026-03-02.dump', dump('archive'));
    write(
      'live',
      { rows: { '{{table}}': '{{rows}}' }, endpoint: '{{none}}' },
      {
        place: { on: 'pod' },
        step: { before: '{{none}}' },
        system: { values: { table: 'orders', rows: 30, none: '' } },
      },
    );
    const run = await bench.run('live');
    expect(run.status, run.why).toBe(0);
    const [, kept = ''] = await namesLike('live');
    expect(await namesLike('live')).toEqual(['live', expect.stringMatching(/^live_before_/u)]);
    expect(await ask(kept, 'SELECT count(*) FROM later')).toBe('0');
    expect(await ask('live', "INSERT INTO orders(state) VALUES ('new') RETURNING id", 'app')).toBe('31');
    const settings = "SELECT current_setting('search_path'), current_setting('work_mem'), getdatabaseencoding()";
    expect(await ask('live', settings, 'app')).toBe('public, more\t777kB\tLATIN1');
    const rights = `SELECT has_table_privilege('Read''er', 'users', 'SELECT'), has_database_privilege('Read''er', 'live', 'CONNECT')`;
    expect(await ask('live', rights)).toBe('t\tf');
    const sha256 = createHash('sha256').update(dump('archive')).digest('hex');
    expect(run.events('backup.restored')).toMatchObject([{ copy: 'shop-2026-03-02.dump', sha256, kept }]);
    expect(run.rpo.newest_at).toBe(LATEST);
  });

  it('leaves the database unchanged if the backup is truncated, and uses an older one on request', async () => {
    await ask('postgres', 'CREATE DATABASE cut');
    save('shop-2026-03-01.sql.gz', gzipSync(dump('plain')));
    save('shop-2026-03-03.sql.gz', gzipSync(dump('plain').subarray(0, dump('plain').indexOf(ROW) + 40)));
    shellIn(bench.cli, 'touch -d 2026-03-01T12:00Z backups/*01.sql.gz; touch -d 2026-03-03T12:00Z backups/*03.sql.gz');
    write('cut', {}, { step: { before: '{{before}}' }, system: { values: { before: '' } } });
    const failed = await bench.run('live', '--restore-point', 'latest');
    expect(failed.events('step.result')).toMatchObject([{ ok: false, fault: { kind: 'cut-off' } }]);
    expect(failed.events('step.row-intent')).toHaveLength(1);
    expect([await namesLike('cut'), await bench.check('backup-database')]).toMatchObject([
      ['cut'],
      { outcome: 'fail' },
    ]);
    await bench.cli.run('abort', 'last', '--reason', 'a test', '--by', 'Kim');
    const older = await bench.run('live', '--param', 'before=2026-03-02T00:00:00Z');
    expect(older.events('backup.restored'), older.why).toMatchObject([{ copy: 'shop-2026-03-01.sql.gz' }]);
    expect(await ask('cut', 'SELECT count(*) FROM orders', 'app')).toBe('30');
  });

  it('removes only its own database after a load that failed, and quotes no row', async () => {
    await ask('postgres', "CREATE DATABASE again TEMPLATE template0 ENCODING 'LATIN1' LOCALE 'C'");
    save('shop-1.sql', dump('plain').toString().replace(ROW, `${ROW} 🕯`));
    write('again', {});
    expect((await bench.run('live')).steps).toMatchObject([
      { state: 'failed', reason: expect.stringMatching(/^Load.*The incomplete data was removed/su) },
    ]);
    expect(await namesLike('again')).toEqual(['again']);
    await ask('postgres', 'DROP DATABASE again');
    await ask('postgres', "CREATE DATABASE again TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'");
    const run = await bench.retry();
    expect(run.status, run.why).toBe(0);
    expect(await namesLike('again')).toEqual(['again', expect.stringMatching(/^again_before_/u)]);
  });

  it('streams a large dump, and blames it for a fault that only its end or the server reveals', async () => {
    await ask('postgres', "CREATE DATABASE large TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'");
    const large = dump('plain')
      .toString()
      .replace(ROW, `${ROW}${MANY_USERS.map((row) => `\n${row.join('\t')}`).join('')}`)
      .replaceAll('"Read\'er"', 'latecomer');
    const failure = (kind: string) => [{ fault: { kind }, reason: expect.stringContaining('data was removed') }];
    write('large', {});
    save('shop-1.sql.gz', gzipSync(large.slice(0, large.lastIndexOf('GRANT'))));
    expect((await bench.run('live')).events('step.result')).toMatchObject(failure('cut-off'));
    save('shop-1.sql.gz', gzipSync(large.replace('\n2\tx', '\n1\tx')));
    expect((await bench.retry()).events('step.result').slice(-1)).toMatchObject(failure('damaged'));
    expect([await namesLike('large'), await ask('large', "SELECT to_regclass('users')")]).toEqual([['large'], '\\N']);
    save('shop-1.sql.gz', gzipSync(large));
    const run = await bench.retry();
    expect(run.events('backup.restored'), run.why).toMatchObject([{ amount: '2 tables with 8,031 rows' }]);
    expect(await ask('large', "SELECT has_table_privilege('latecomer', 'users', 'SELECT')")).toBe('t');
    expect(await openAfterOutage()).toContainEqual(expect.stringContaining('the role latecomer with NOLOGIN'));
  });

  it.runIf(isLongRun)('streams a dump from restic that is too large to keep on the laptop', async () => {
    const rows = Array.from({ length: 8000 }, (_, index) => `\n${index + 2}\t${'x'.repeat(10_000)}`);
    bench.cli.write(
      'shop.sql',
      dump('plain')
        .toString()
        .replace(ROW, ROW + rows.join('')),
    );
    resticInitStandIn(bench.at('restic'), 'the key of the backup');
    shellIn(bench.cli, 'RESTIC_PASSWORD="the key of the backup" restic -q --no-cache -r restic backup shop.sql');
    const system = { secrets: { key: { sources: [{ env: 'KEY' }] } } };
    write('nested', { at: bench.at('restic'), key: 'key' }, { system });
    const run = await bench.run('live');
    expect([run.status, run.rpo.newest_at], run.why).toEqual([0, LATEST]);
    expect(await ask('nested', 'SELECT count(*) FROM users')).toBe('8001');
  });

  it('keeps what was written after a swap when the step is tried again', async () => {
    await ask('postgres', 'CREATE DATABASE twice');
    save('shop-1.dump', dump('archive'));
    write('twice', {}, { step: { verify: [{ file: bench.at('allowed'), exists: true }] } });
    expect((await bench.run('live')).steps).toMatchObject([{ state: 'failed' }]);
    await ask('twice', "INSERT INTO orders(state) VALUES ('new')");
    writeFileSync(bench.at('allowed'), '');
    expect((await bench.retry()).status).toBe(0);
    const count = 'SELECT count(*) FROM orders';
    const all = await Promise.all((await namesLike('twice')).map((name) => ask(name, count).catch(() => 'none')));
    expect(all.toSorted()).toEqual(['30', '31', 'none']);
  });

  it.runIf(isLongRun)('warns of a role that it created without login, also after another attempt', async () => {
    save('shop-1.sql', dump('plain').toString().replaceAll('"Read\'er"', '"Prüf\'er"'));
    write("ro'les", {}, { step: { verify: [{ file: bench.at('allowed'), exists: true }] } });
    expect(await findingsOfPlace()).toEqual([
      'Connected and authenticated.',
      expect.stringMatching(/^Running PostgreSQL \d+/u),
      'The target does not exist yet. Nothing will be overwritten.',
      expect.stringMatching(/^[\d.]+ \w+ free\./u),
    ]);
    expect((await bench.run('live')).steps).toMatchObject([{ state: 'failed' }]);
    expect((await findingsOfPlace())[2]).toMatch(
      /^The target contains \d tables and views. Replaced data will be kept/u,
    );
    writeFileSync(bench.at('allowed'), '');
    expect((await bench.retry()).status).toBe(0);
    expect((await openAfterOutage()).filter((line) => line.includes('role'))).toEqual([
      `The restore created the role Prüf'er with NOLOGIN. If it needs to log in, run this on the database: ALTER ROLE "Prüf'er" LOGIN PASSWORD '$PASSWORD'`,
    ]);
  });

  it.runIf(isLongRun)('assigns a dump without owners to the owner of the lost database', async () => {
    save('shop-1.sql', dump('bare'));
    write("Lost o'ne", {}, { place: { owner: 'New "app"' } });
    const run = await bench.run('live');
    expect(run.events('backup.restored'), run.why).toMatchObject([{ kept: null }]);
    const writes = `INSERT INTO users(mail) VALUES ('b'); ALTER TYPE mood ADD VALUE 'old'; DROP FUNCTION one; DROP VIEW mails;
      CREATE TABLE more.t(a int); ALTER TABLE orders ADD b int; INSERT INTO orders(state) VALUES ('new')`;
    await ask("Lost o'ne", writes, 'New "app"');
    const mend = `ALTER ROLE "New ""app""" LOGIN PASSWORD '$PASSWORD'`;
    expect(await openAfterOutage()).toContainEqual(expect.stringContaining(mend));
    await ask('postgres', mend);
  });

  it.runIf(isLongRun)(
    'restores a dump that names its database under another name, without touching the original',
    async () => {
      await ask('ampora', 'CREATE TABLE IF NOT EXISTS untouched(a int)');
      save('shop-1.sql', dump('named'));
      write('renamed', {});
      const run = await bench.run('live');
      expect(run.status, run.why).toBe(0);
      expect(await ask('renamed', 'SELECT count(*) FROM orders', 'app')).toBe('30');
      expect(await ask('ampora', 'SELECT count(*) FROM untouched')).toBe('0');
    },
  );

  it.runIf(isLongRun).each([
    ['a dump of a whole server', 'cp server.sql backups/shop-1.sql', {}, 't'],
    ['a dump in a folder', `cp -r ${standIns}/folder backups/shop-1`, {}, 'f'],
    [
      'a dump in an encrypted archive',
      'tar -cz shop.dump server.sql | openssl enc -aes-256-cbc -pbkdf2 -k "the key of the backup" > backups/shop-1.tar.gz.enc',
      { key: 'key', only: 'shop.dump' },
      'f',
    ],
  ])('rehearses %s on a server that has none of its roles', async (_, make, backup, hasPassword) => {
    writeFileSync(bench.at('server.sql'), dump('server'));
    writeFileSync(bench.at('shop.dump'), dump('archive'));
    shellIn(bench.cli, make);
    const query = `SELECT rolname, rolcanlogin, rolpassword IS NOT NULL FROM pg_class c JOIN pg_authid a ON a.oid = relowner WHERE relname = 'users'`;
    const step = { verify: [{ sql: query, expect: { equals: `app|t|${hasPassword}` } }] };
    const system = { secrets: { key: { sources: [{ env: 'KEY' }] } }, values: { rows: 30 } };
    write('ampora', { rows: { orders: '{{rows}}' }, ...backup }, { step, system });
    const run = await bench.run('rehearsal');
    expect([run.status, run.rpo.newest_at], run.why).toEqual([0, LATEST]);
    expect(await bench.check('backup-database')).toMatchObject({ outcome: expect.stringMatching(/pass|warn/u) });
    expect(await bench.check('backup-database', '--param', 'rows=31')).toMatchObject({
      outcome: 'fail',
      summary: expect.stringContaining('orders has 30 rows'),
    });
  });
});

describe('MariaDB', () => {
  const NESTED = 'tar -cf db.tar all.sql; tar -cf files.tar my.cnf; tar -cf backups/shop-1.tar db.tar files.tar';
  let source: MariaDbSource;
  let dump: Buffer;

  function write(database: string, place: object = {}): void {
    const options = bench.cli.write('my.cnf', `[client]\nsocket=${source.socket}\nuser=root\n`);
    const backups = { database: { at: bench.at('backups'), newest: 'SELECT max(created_at) FROM orders' } };
    const step = { verify: [{ sql: 'SELECT twice(count(*)) FROM orders', expect: { equals: 60 } }] };
    bench.write({ backups, places: { db: { mysql: database, options, ...place }, ...POD } }, [
      { backup: 'database', on: 'db', ...step },
    ]);
    save('shop-1.sql.gz', gzipSync(dump));
  }

  beforeAll(async () => {
    source = await startMariaDbSource();
    source.sql(`CREATE DATABASE shop CHARACTER SET latin1; USE shop; CREATE TABLE users(mail text) CHARACTER SET utf8mb4;
      CREATE TABLE orders(id int PRIMARY KEY, created_at datetime); CREATE VIEW mails AS SELECT mail FROM users;
      CREATE FUNCTION twice(n int) RETURNS int DETERMINISTIC RETURN n * 2;
      CREATE TRIGGER numbered BEFORE INSERT ON orders FOR EACH ROW SET NEW.id = NEW.id + 0;
      INSERT INTO users VALUES ('${ROW} 🕯'); INSERT INTO orders SELECT seq, '2026-03-01 10:00' FROM seq_1_to_30; CREATE USER app@'10.%'`);
    dump = source.dump(['--routines', '--databases', 'shop']);
  });
  afterAll(() => source.stop());

  it('keeps a copy of the database, replaces it, and gives the owner its rights', async () => {
    source.sql('DELETE FROM shop.orders WHERE id > 5; CREATE TABLE shop.later(a int)');
    write('shop', { owner: 'app' });
    const run = await bench.run('live');
    expect([run.status, run.rpo.newest_at], run.why).toEqual([0, LATEST]);
    const kept = String(run.events('backup.restored')[0]?.['kept']);
    expect(source.sql("SHOW DATABASES LIKE 'shop%'")).toBe(`shop\n${kept}\n`);
    expect(source.sql(`SELECT count(*), (SELECT mail FROM ${kept}.mails) FROM ${kept}.orders`)).toBe(`5\t${ROW} 🕯\n`);
    expect(source.sql('SHOW TABLES FROM shop; SELECT mail FROM shop.mails')).toBe(`mails\norders\nusers\n${ROW} 🕯\n`);
    expect(source.sql("SHOW GRANTS FOR app@'10.%'; SHOW CREATE DATABASE shop")).toMatch(
      /ALL PRIVILEGES ON `shop`.*latin1/su,
    );
  });

  it.each([
    ['laptop', {}],
    ['pod', { on: 'pod' }],
  ])('needs no store once the live database is dropped, with the client on the %s', async (name, place) => {
    source.sql(`CREATE DATABASE ${name}; CREATE TABLE ${name}.later(a int)`);
    write(name, place);
    // The previous data is copied between the two loads.
    const wrapper = join(standIns, 'mariadb-dump');
    const lines = [
      '#!/bin/sh',
      `rm -r '${bench.at('backups')}'`,
      `PATH='${process.env['PATH']}' exec mariadb-dump "$@"`,
    ];
    writeFileSync(wrapper, lines.join('\n'), { mode: 0o755 });
    onTestFinished(() => rmSync(wrapper));
    const run = await bench.run('live');
    expect(run.status, run.why).toBe(0);
    expect(readdirSync(bench.cli.folder)).not.toContain('backups');
    expect(source.sql(`SHOW TABLES FROM ${name}`)).toBe('mails\norders\nusers\n');
    expect(run.events('step.row-done').some(({ row }) => row === 'Remove the saved dump')).toBe(name === 'pod');
    expect(readdirSync(standIns).filter((one) => one.startsWith('blackstart-dump-'))).toEqual([]);
  });

  it.each([
    ['an archive', 'tar -cf backups/shop-1.tar all.sql'],
    ['nested archives', NESTED],
  ])('does not start to load all databases from %s without a required path', async (_, pack) => {
    const options = bench.cli.write('my.cnf', `[client]\nsocket=${source.socket}\nuser=root\n`);
    writeFileSync(bench.at('all.sql'), dump);
    shellIn(bench.cli, pack);
    const backups = { all: { at: bench.at('backups/shop-*'), holds: ['uploads'] } };
    bench.write({ backups, places: { db: { mysql: 'shop', options } } }, [
      { backup: 'all', on: 'db', all_databases: true },
    ]);
    const run = await bench.run('live');
    expect(run.why).toContain('Not found in the backup: uploads. No changes were made.');
    expect(run.events('step.row-intent')).toHaveLength(1);
  });

  it('loads a dump once a later archive has shown the required path', async () => {
    const options = bench.cli.write('my.cnf', `[client]\nsocket=${source.socket}\nuser=root\n`);
    writeFileSync(bench.at('all.sql'), dump);
    shellIn(bench.cli, NESTED);
    const backups = { all: { at: bench.at('backups/shop-*'), holds: ['files.tar/my.cnf'] } };
    bench.write({ backups, places: { db: { mysql: 'nested', options } } }, [{ backup: 'all', on: 'db' }]);
    const run = await bench.run('live');
    expect(run.status, run.why).toBe(0);
    expect(source.sql('SELECT count(*) FROM nested.orders')).toBe('30\n');
  });

  it('recovers a lost database with a locked account, and rehearses', async () => {
    write('lost-one', { owner: "o'ther" });
    const run = await bench.run('live');
    expect(run.events('backup.restored'), run.why).toMatchObject([{ kept: null }]);
    expect(source.sql("SHOW CREATE USER 'o''ther'@localhost")).toContain('ACCOUNT LOCK');
    const mend = "ALTER USER 'o\\'ther'@'localhost' IDENTIFIED BY '$PASSWORD' ACCOUNT UNLOCK";
    expect(await openAfterOutage()).toContainEqual(expect.stringContaining(mend));
    source.sql(mend);
    expect(await findingsOfPlace()).toEqual([
      'Connected and authenticated.',
      expect.stringMatching(/^Running MariaDB \d+\.\d/u),
      'The target contains 3 tables and views. Replaced data will be kept under a different name.',
      'Free space is unknown.',
    ]);
    const rehearsal = await bench.run('rehearsal');
    expect(rehearsal.steps, rehearsal.why).toMatchObject([{ state: 'succeeded' }]);
  });
});
