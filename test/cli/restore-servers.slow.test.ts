// @needs mariadb, postgres
/** Tests `restore` into real, persistent PostgreSQL and MariaDB servers. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { FORMATS } from '../../electron/engine/detection/formats/registry.ts';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { isLongRun } from '../support/property-seed.ts';
import { type MariaDbSource, startMariaDbSource } from '../support/mariadb.ts';
import { type Source, startSource } from '../support/postgres.ts';
import { makeBench } from '../support/probe.ts';
import { restoreIn, shellIn } from '../support/restore.ts';
import { filesWith } from '../support/secret-traces.ts';

const ROW = 'keeper.private@example.org';
const PASSWORD = 'a password of kim';
const PRIVILEGES = `SELECT tableowner, has_table_privilege(tableowner, 'orders', 'SELECT') FROM pg_tables WHERE tablename = 'users'`;
const place = commandFolder({ MYSQL_PWD: PASSWORD });
const restore = (...words: string[]) => restoreIn(place, ...words);
const refusal = async (...words: string[]) => errorOf(await place.run('restore', ...words, '--json'));
const save = (name: string, bytes: Buffer): void => writeFileSync(join(place.folder, name), bytes);

afterAll(() => {
  const traces = [ROW, PASSWORD].flatMap((secret) => filesWith(place.data, secret));
  place.remove();
  expect(traces).toEqual([]);
});

describe('PostgreSQL', () => {
  const bench = makeBench();
  let source: Source;
  const address = (name: string): string =>
    `postgres://postgres@:${source.server.port}/${name}?host=${source.server.host}`;
  const ask = (database: string, sql: string) => source.server.query(sql, database);

  beforeAll(async () => {
    source = await startSource(
      bench,
      `CREATE ROLE shop; CREATE TYPE mood AS ENUM ('new', 'it''s paid'); CREATE TABLE users(id serial PRIMARY KEY, mail text);
      CREATE TABLE orders(id serial PRIMARY KEY, owner int REFERENCES users, state mood); ALTER TABLE users OWNER TO shop;
      GRANT SELECT ON orders TO shop;
      INSERT INTO users(mail) VALUES ('${ROW}'); INSERT INTO orders(owner, state) SELECT 1, 'new' FROM generate_series(1, 30)`,
    );
    save('shop.dump', source.dump(['-Fc']));
    save('clean.sql', source.dump(['--clean']));
    save('lost.sql', Buffer.from(source.dump([]).toString().replaceAll('TO shop', 'TO "Lost one"')));
    save('named.sql', source.dump(['--create']));
  });
  afterAll(async () => {
    await source.server.stop();
    bench.remove();
  });

  it('restores one table from a dump in an archive, alongside existing tables', async () => {
    shellIn(place, 'tar -czf night.tar.gz shop.dump');
    await ask('postgres', 'CREATE DATABASE busy');
    await ask('busy', 'CREATE TABLE users(name text)');
    const result = await restore('night.tar.gz', '--to', address('busy'), '--only', 'orders');
    expect(result).toMatchObject({ status: 0, parts: ['shop.dump'], tables: [{ name: 'orders', rows: 30 }] });
    expect(await ask('busy', "INSERT INTO orders(state) VALUES ('it''s paid') RETURNING id")).toBe('31');
    expect(await ask('busy', 'SELECT count(name) FROM users')).toBe('0');
  });

  it('does not overwrite a table with the same name', async () => {
    await ask('ampora', 'DELETE FROM orders WHERE id > 5');
    expect(await refusal('clean.sql', '--to', address('ampora'))).toMatchObject({ code: 'refused' });
    expect(await ask('ampora', 'SELECT count(*) FROM orders')).toBe('5');
  });

  it.runIf(isLongRun).each(['shop.dump', 'clean.sql', 'named.sql'])('restores %s into a new database', async (file) => {
    const name = file.replace('.', '_');
    await ask('ampora', 'DROP OWNED BY shop CASCADE; DROP ROLE shop').catch(() => {});
    const { status, commands } = await restore(file, '--to', address(name));
    expect([status, await ask(name, 'SELECT count(*) FROM orders JOIN users ON users.id = owner')]).toEqual([0, '30']);
    expect(await ask(name, PRIVILEGES)).toBe('shop\tt');
    if (file === 'named.sql') return;
    await ask('postgres', `DROP DATABASE ${name}`);
    shellIn(place, commands.join('\n'));
    expect([await ask(name, 'SELECT count(*) FROM orders'), await ask(name, PRIVILEGES)]).toEqual(['30', 'shop\tt']);
  });

  it('creates a missing owner, and prints that', async () => {
    const { status, notes, commands } = await restore('lost.sql', '--to', address('lost'));
    expect([status, await ask('lost', PRIVILEGES)]).toEqual([0, 'Lost one\tt']);
    expect(notes).toEqual([expect.stringContaining('created the role Lost one')]);
    await ask('postgres', 'DROP DATABASE lost');
    await ask('postgres', 'DROP ROLE "Lost one"');
    shellIn(place, commands.join('\n'));
    expect(await ask('lost', PRIVILEGES)).toBe('Lost one\tt');
  });

  it.runIf(isLongRun).each([
    ['guest', 'cannot act as the owners', ''],
    ['member', 'is refused when it gives tables away', 'IN ROLE shop, postgres'],
  ])('assigns all objects to %s, who %s, and reports it', async (user, _, roles) => {
    await ask('postgres', `CREATE ROLE ${user} LOGIN ${roles}`);
    await ask('postgres', `CREATE DATABASE ${user} OWNER ${user}`);
    const { status, notes } = await restore('shop.dump', '--to', address(user).replace('postgres@', `${user}@`));
    expect([status, await ask(user, PRIVILEGES)]).toEqual([0, `${user}\tt`]);
    expect(notes).toContainEqual(expect.stringContaining('Owners and privileges were not restored'));
  });

  it('streams a large archive, and leaves nothing of one whose checksum is wrong', async () => {
    await ask('ampora', "CREATE TABLE pages AS SELECT repeat('x', 1000) FROM generate_series(1, 10000)");
    const archive = gzipSync(source.dump(['-Fc', '-Z0', '--table=pages']));
    save('large.dump.gz', archive);
    save('corrupt.dump.gz', Buffer.from(archive).fill(0, archive.length - 8, archive.length - 4));
    expect(await restore('corrupt.dump.gz', '--to', address('large'))).toMatchObject({
      outcome: 'fail',
      written: 'nothing',
    });
    expect(await ask('postgres', "SELECT count(*) FROM pg_database WHERE datname = 'large'")).toBe('0');
    await ask('postgres', 'CREATE DATABASE large');
    expect(await restore('large.dump.gz', '--to', address('large'))).toMatchObject({
      status: 0,
      tables: [{ name: 'pages', rows: 10_000 }],
    });
  });

  it('keeps the loaded dump if a further archive has a truncated one', async () => {
    const rows = `${'x'.repeat(1000)}\n`.repeat(8000);
    const table = 'CREATE TABLE public.t (a text);\nCOPY public.t (a) FROM stdin;';
    place.write('cut.sql', `--\n-- PostgreSQL database dump\n--\n${table}\n${rows}`);
    shellIn(place, 'tar -cf app.tar shop.dump; tar -czf wiki.tar.gz cut.sql; truncate -s 1M app.tar');
    shellIn(place, 'tar -cf both.tar app.tar wiki.tar.gz');
    expect(await restore('both.tar', '--to', address('nested'))).toMatchObject({ written: 'all' });
    expect(await ask('nested', 'SELECT count(*) FROM orders')).toBe('30');
  });

  it.runIf(isLongRun).each([
    ['plain', ['--encoding=LATIN1', '--use-set-session-authorization']],
    ['inserts', ['--rows-per-insert=7', '--quote-all-identifiers', '--clean']],
    ['custom', ['-Fc', '-Z0', '--column-inserts']],
    ['tar', ['-Ft', '--load-via-partition-root']],
  ])('streams large objects, partitions and inheritance (%s)', async (form, options) => {
    await ask(
      'ampora',
      String.raw`DROP SCHEMA IF EXISTS varied CASCADE; CREATE SCHEMA varied; SELECT lo_unlink(oid) FROM pg_largeobject_metadata;
      CREATE TABLE varied.t("from" text) PARTITION BY LIST ("from"); CREATE TABLE varied.p PARTITION OF varied.t DEFAULT;
      CREATE TABLE varied.a(a int); CREATE TABLE varied.b(b text) INHERITS (varied.a); INSERT INTO varied.a DEFAULT VALUES;
      INSERT INTO varied.b(b) VALUES ('\.'), (E'ü\r\n:DBNAME\\'); SELECT lo_from_bytea(77, repeat('x', 100000)::bytea);
      INSERT INTO varied.t SELECT repeat('x', 90000) FROM generate_series(1, 100)`,
    );
    const name = `varied_${form}`;
    save(name, source.dump(['--schema=varied', '--blobs', ...options]));
    expect(await restore(name, '--to', address(name))).toMatchObject({
      status: 0,
      tables: [{ rows: 100 }, { rows: 3 }],
    });
    expect(await ask(name, 'SELECT length(lo_get(77)), max(length(b)) FROM varied.b')).toBe('100000\t11');
  });

  it('commits nothing if the input of psql ends early', async () => {
    const sent = await FORMATS['postgres-plain'].transfer?.(
      join(place.folder, 'clean.sql'),
      bench.context(),
      async (open) => text((await open({ kind: 'one', database: 'early', isAtomic: true })).data),
    );
    await ask('postgres', 'CREATE DATABASE early');
    place.write('early.sql', sent?.slice(sent.indexOf('\n'), sent.indexOf('COPY ')) ?? '');
    expect(shellIn(place, `psql -Xq -1 -f early.sql '${address('early')}' 2>&1 || true`)).toContain(
      'the dump is incomplete',
    );
    expect(await ask('early', "SELECT to_regclass('users') IS NULL")).toBe('t');
  });

  it('is left unchanged if it rejects part of the dump', async () => {
    await ask('postgres', 'CREATE DATABASE typed');
    await ask('typed', "CREATE TYPE mood AS ENUM ('other')");
    const result = await restore('shop.dump', '--to', address('typed'), '--only', 'orders');
    expect(result).toMatchObject({ status: 1, outcome: 'unknown', written: 'nothing' });
    expect(await ask('typed', "SELECT to_regclass('orders') IS NULL")).toBe('t');
  });
});

describe('MariaDB', () => {
  let source: MariaDbSource;
  const address = (name: string, user = 'kim'): string => `mysql://${user}@/${name}?socket=${source.socket}`;

  beforeAll(async () => {
    source = await startMariaDbSource();
    source.sql(`CREATE DATABASE shop CHARACTER SET utf8mb4; USE shop; CREATE TABLE users(id int PRIMARY KEY, mail text, seal blob);
      CREATE TABLE orders(id int PRIMARY KEY, owner int REFERENCES users(id)); CREATE VIEW mails AS SELECT mail FROM users;
      CREATE FUNCTION twice(n int) RETURNS int DETERMINISTIC RETURN n * 2;
      CREATE TRIGGER numbered BEFORE INSERT ON orders FOR EACH ROW SET NEW.id = NEW.id + 0;
      INSERT INTO users VALUES (1, '${ROW} 🕯 DEFINER=\`a\`@\`b\`', 0xff00); INSERT INTO orders SELECT seq, 1 FROM seq_1_to_30;
      CREATE USER kim@localhost IDENTIFIED BY '${PASSWORD}', lee@localhost IDENTIFIED BY 'another password';
      GRANT ALL ON \`new%\`.* TO kim@localhost; GRANT CREATE, DROP, SELECT ON \`poor%\`.* TO kim@localhost`);
    save('shop.sql', source.dump(['--routines', '--databases', 'shop']));
    source.sql('DELETE FROM shop.orders WHERE id > 5');
  });
  afterAll(() => source.stop());

  it('restores a dump under another name without touching the original database', async () => {
    expect(await restore('shop.sql', '--to', address('newshop'))).toMatchObject({ status: 0 });
    const counts = 'SELECT (SELECT count(*) FROM shop.orders), newshop.twice(count(*)) FROM newshop.orders';
    expect(source.sql(counts).trim()).toBe('5\t60');
    expect(source.sql('SELECT mail, hex(seal) FROM newshop.users JOIN newshop.mails USING (mail)')).toBe(
      source.sql('SELECT mail, hex(seal) FROM shop.users'),
    );
    expect(await refusal('shop.sql', '--to', address('newshop'), '--only', 'orders')).toMatchObject({
      code: 'refused',
    });
    source.sql('DROP TABLE newshop.orders');
    expect(await restore('shop.sql', '--to', address('newshop'), '--only', 'orders')).toMatchObject({ status: 0 });
    expect(source.sql(counts).trim()).toBe('5\t60');
  });

  it('drops a new database after a failed load, and reports partial data in an existing one', async () => {
    expect(await restore('shop.sql', '--to', address('poor'))).toMatchObject({ status: 1, written: 'nothing' });
    source.sql('CREATE DATABASE poor');
    expect(await restore('shop.sql', '--to', address('poor'))).toMatchObject({ status: 1, written: 'some' });
  });

  it('streams a large dump, and its restore test reads it once', async () => {
    source.sql("CREATE DATABASE big; USE big; CREATE TABLE pages AS SELECT repeat('x', 1000) a FROM seq_1_to_12000");
    save('large.sql', source.dump(['big']));
    const restored = await restore('large.sql', '--to', address('newlarge'));
    expect(restored).toMatchObject({ status: 0, tables: [{ name: 'pages', rows: 12_000 }] });
    const bench = makeBench();
    onTestFinished(() => bench.remove());
    let passes = 0;
    const progress = (doing: string, done = 0, total = 1): void =>
      void (passes += Number(doing.endsWith(' the backup') && done === total));
    const at = join(place.folder, 'large.sql');
    const { outcome } = await bench.probe({ kind: 'backup', engine: 'mysqldump', at, level: 'restored' }, { progress });
    expect({ outcome, passes }).toEqual({ outcome: 'pass', passes: 1 });
  });

  it('keeps the times of a --compact dump on a server in another time zone', async () => {
    source.sql(
      'CREATE DATABASE timed; USE timed; CREATE TABLE t(a timestamp); INSERT INTO t SET a = from_unixtime(1e9)',
    );
    save('compact.sql', source.dump(['--compact', 'timed']));
    source.sql("SET GLOBAL time_zone = '+05:00'");
    await restore('compact.sql', '--to', address('newtimed'));
    expect(source.sql('SELECT unix_timestamp(a) FROM newtimed.t').trim()).toBe('1000000000');
  });

  it('asks for the right password before the backup is read', async () => {
    expect(await refusal('shop.sql', '--to', address('newother', 'lee'))).toMatchObject({ reason: 'password-needed' });
  });
});
