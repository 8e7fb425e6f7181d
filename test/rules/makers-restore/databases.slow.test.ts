// @needs mariadb, postgres, restic, root, sshd
/** A restore equals the maker's: a backup that its test passes gives the same database on each route. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type MariaDbSource, startMariaDbSource } from '../../support/mariadb.ts';
import { type Source, startSource } from '../../support/postgres.ts';
import { makeBench } from '../../support/probe.ts';
import { proveIn } from '../../support/prove.ts';
import { resticInitStandIn } from '../../support/restic.ts';
import { RestoreBench } from '../../support/restore-step.ts';
import { restoreIn, shellIn } from '../../support/restore.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { type SshHost, SshLab } from '../../support/ssh-host.ts';

useCheapScryptStandIn();

const KEY = 'the password of the repository';

let lab: SshLab;
let host: SshHost;
let bench: RestoreBench;

beforeAll(async () => {
  lab = new SshLab();
  host = await lab.onLoopback();
  writeFileSync(lab.knownHosts, `${host.name} ${host.publicKey()}\n`);
});
afterAll(() => lab.close());
beforeEach(() => {
  bench = new RestoreBench({ HOME: lab.home, KEY });
});
afterEach(() => bench.cli.remove());

async function expectVerified(): Promise<void> {
  const { proof } = await proveIn(bench.cli, 'backup');
  expect(proof.outcome, proof.summary).toBe('pass');
}

async function runCommand(address: string) {
  const result = await restoreIn(bench.cli, 'backup', '--to', address);
  expect(result.status, result.summary).toBe(0);
  return result;
}

async function runStep(place: object, backup: object = { at: bench.at('backup') }, ...options: string[]) {
  const places = { server: { ssh: 'root@127.0.0.1', port: host.port }, db: place };
  const secrets = { key: { sources: [{ env: 'KEY' }] } };
  bench.write({ backups: { database: backup }, places, secrets }, [{ backup: 'database', on: 'db' }]);
  const run = await bench.run('live', ...options);
  expect(run.status, run.why).toBe(0);
}

/** The host restores the dump from a repository, and loads its large tables side by side. */
async function loadOnHost(place: object): Promise<void> {
  resticInitStandIn(bench.at('repo'), KEY);
  shellIn(bench.cli, `cp backup db.sql; RESTIC_PASSWORD='${KEY}' restic -q --no-cache -r repo backup db.sql`);
  await runStep({ ...place, on: 'server' }, { at: bench.at('repo'), key: 'key', only: 'db.sql' }, '--fetch-on-target');
  expect(shellIn(bench.cli, 'grep -rah "through this laptop, because" data || :')).toBe('');
}

describe('PostgreSQL', () => {
  const servers = makeBench();
  let source: Source;

  function runClient(program: string, ...args: string[]): string {
    const { host: socket, port, user, programs } = source.server;
    const login = ['-h', socket, '-p', String(port), '-U', user];
    return execFileSync(join(programs.folder, program), [...login, ...args], { encoding: 'utf8', maxBuffer: 2 ** 28 });
  }
  const describeDatabase = (name: string): string => runClient('pg_dump', name).replace(/^\\(?:un)?restrict .*/gmu, '');
  const placeOf = (name: string): object => {
    const { host: socket, port, user } = source.server;
    return { postgres: name, host: socket, port, user };
  };
  const addressOf = (name: string): string =>
    `postgres://${source.server.user}@:${source.server.port}/${name}?host=${source.server.host}`;

  beforeAll(async () => {
    source = await startSource(
      servers,
      `CREATE ROLE app LOGIN; CREATE ROLE analyst LOGIN; CREATE SCHEMA books AUTHORIZATION app;
      CREATE TABLE books.invoices AS SELECT generate_series(1, 50) id; ALTER TABLE books.invoices OWNER TO app;
      GRANT USAGE ON SCHEMA books TO analyst; GRANT SELECT ON books.invoices TO analyst;
      ALTER DEFAULT PRIVILEGES FOR ROLE app IN SCHEMA books GRANT SELECT ON TABLES TO analyst`,
    );
  });
  afterAll(async () => {
    await source.server.stop();
    servers.remove();
  });

  function copyDataFolder(): void {
    const data = runClient('psql', '-Atc', 'SHOW data_directory', '-c', 'CHECKPOINT', '-q').trim();
    shellIn(bench.cli, `cp -r ${data} backup; rm backup/postmaster.*`);
  }

  it.each([
    ['plain', () => runClient('pg_dump', '-f', bench.at('backup'), 'ampora')],
    ['archive', () => runClient('pg_dump', '-Fc', '-f', bench.at('backup'), 'ampora')],
    ['physical', copyDataFolder],
  ])('keeps owners and grants of a %s backup', async (form, backUp) => {
    backUp();
    await restoreIn(bench.cli, 'backup', '--database', 'ampora', '--to', addressOf(`${form}_command`));
    await runStep(placeOf(`${form}_step`), { at: bench.at('backup'), database: 'ampora' });
    const restored = ['command', 'step'].map((route) => describeDatabase(`${form}_${route}`));
    expect(restored).toEqual([describeDatabase('ampora'), describeDatabase('ampora')]);
  });

  it('loads more tables than one transaction can lock', async () => {
    const tables = Array.from({ length: 2000 }, (_, n) => `CREATE TABLE t${n} (id serial PRIMARY KEY, note text);`);
    runClient('createdb', 'many');
    runClient('psql', '-qf', bench.cli.write('tables.sql', `${tables.join('\n')} INSERT INTO t1 VALUES (1);`), 'many');
    runClient('pg_dump', '-Fc', '-f', bench.at('backup'), 'many');
    await runCommand(addressOf('many_command'));
    runClient('pg_dump', '--no-owner', '-f', bench.at('backup'), 'many');
    await runStep(placeOf('many_step'));
    const count = (name: string) => source.server.query("SELECT count(*) FROM pg_tables WHERE tablename ~ '^t'", name);
    expect([await count('many_command'), await count('many_step')]).toEqual(['2000', '2000']);
  });
});

describe('MariaDB', () => {
  const WIDE = Array.from({ length: 60 }, (_, n) => `f${n} varchar(60)`).join(', ');
  let source: MariaDbSource;
  let dump: Buffer;

  const placeOf = (name: string): object => ({
    mysql: name,
    options: bench.cli.write('my.cnf', `[client]\nsocket=${source.socket}\nuser=root\n`),
  });
  const addressOf = (name: string): string => `mysql://root@localhost/${name}?socket=${source.socket}`;
  const describeTables = (name: string): string => source.dump(['--compact', '--skip-triggers', name]).toString();

  beforeAll(async () => {
    source = await startMariaDbSource();
    source.sql(`CREATE DATABASE erp CHARACTER SET utf8mb4; USE erp; SET innodb_strict_mode = 0;
      CREATE TABLE contacts (id int PRIMARY KEY, ${WIDE}); CREATE TABLE visits (id int);
      CREATE TABLE events (tenant int, id bigint AUTO_INCREMENT, note char(200), PRIMARY KEY (tenant, id), KEY by_id (id));
      INSERT INTO events (tenant, note) SELECT seq % 7, repeat(md5(seq), 6) FROM seq_1_to_30000;
      CREATE TRIGGER erp.noted AFTER INSERT ON erp.contacts FOR EACH ROW INSERT INTO erp.visits VALUES (new.id);
      INSERT INTO contacts (id) VALUES (1)`);
    dump = source.dump(['erp']);
  });
  afterAll(() => source.stop());
  beforeEach(() => writeFileSync(bench.at('backup'), dump));

  it('passes its test', expectVerified);

  it.each([
    ['command', (name: string) => runCommand(addressOf(name))],
    ['step', (name: string) => runStep(placeOf(name))],
    ['host', (name: string) => loadOnHost(placeOf(name))],
  ])('gives a copy that leaves the original alone (%s)', async (route, restore) => {
    const copy = `copy_by_${route}`;
    await restore(copy);
    expect(describeTables(copy)).toBe(describeTables('erp'));
    const counts = `SELECT count(*) FROM ${copy}.visits; SELECT count(*) FROM erp.visits`;
    expect(source.sql(`INSERT INTO ${copy}.contacts (id) VALUES (2); ${counts}`)).toBe('2\n1\n');
  });

  it('names a routine of a copy whose text leads to the original', async () => {
    source.sql("CREATE PROCEDURE erp.forget() EXECUTE IMMEDIATE 'DELETE FROM erp.visits'");
    writeFileSync(bench.at('backup'), source.dump(['--routines', 'erp']));
    const { outcome, notes } = await runCommand(addressOf('with_routine'));
    expect([outcome, notes.join()]).toEqual(['warn', expect.stringContaining('forget')]);
  });
});
