// @needs conda, mariadb, postgres, root, sshd
/** Tests `prove --save` and a live run with server-wide backups: all-database dumps, physical backups and MongoDB. */
import { execFileSync, spawn } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import { KeptRunbook } from '../../electron/contract/proposed-check.ts';
import { requirePostgres, startTempPostgres } from '../../electron/engine/databases/postgres/server/temp-postgres.ts';
import { baseBackupSample, pgBackRestSample } from '../engine/backups/conformance/server-samples.ts';
import { commandFolder } from '../support/command-folder.ts';
import { DOWNLOAD_MS, installPrograms } from '../support/conda-programs.ts';
import { startMariaDbSource } from '../support/mariadb.ts';
import { startSource } from '../support/postgres.ts';
import { makeBench } from '../support/probe.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { shellIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';
import { freePort } from '../support/ssh-host.ts';
import { isLongRun } from '../support/property-seed.ts';

useCheapScryptStandIn();

const ROW = 'keeper.private@example.org';

function shop(env: Record<string, string> = {}) {
  const cli = commandFolder({ PASS: 'a long passphrase of Kim', ...env });
  onTestFinished(cli.remove);
  const reasons = ['--acknowledge-unsigned', 'a test', '--proceed-not-ready', 'a test'];
  return {
    ...cli,
    async save(backup: string): Promise<KeptRunbook> {
      await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASS');
      const said = await cli.run('prove', backup, '--save', '--name', 'shop', '--json');
      const saved = z.object({ runbooks: z.tuple([KeptRunbook]) }).safeParse(said.json());
      expect(saved.success, said.stdout + said.stderr).toBe(true);
      const [kept] = z.tuple([KeptRunbook]).parse(saved.data?.runbooks);
      expect(readFileSync(kept.path, 'utf8')).toContain('kind: restore');
      expect((await cli.run('runbook', 'lint', kept.path)).stdout).toContain('0 errors, 0 warnings');
      return kept;
    },
    live(params: Record<string, string | number>) {
      const given = Object.entries(params).flatMap(([name, value]) => ['--param', `${name}=${value}`]);
      return cli.run('recover', 'shop-restore', '--operator', 'Kim', ...reasons, ...given);
    },
  };
}

describe('a saved runbook', { timeout: 240_000 }, () => {
  it('restores pg_dumpall with its roles into an empty server, and only there', async () => {
    const cli = shop();
    const bench = makeBench();
    const { server } = await startSource(
      bench,
      `CREATE ROLE staff; CREATE ROLE app LOGIN CREATEDB PASSWORD 'its password' IN ROLE staff; ALTER ROLE postgres PASSWORD 'old';
      CREATE TABLE users AS SELECT '${ROW}' AS mail; ALTER TABLE users OWNER TO app; ALTER DATABASE ampora SET work_mem = 777`,
    );
    const target = await startTempPostgres(bench.context(), { database: 'postgres' });
    onTestFinished(() => Promise.all([server.stop(), target.stop()]).then(bench.remove));
    await server.query(`CREATE DATABASE "it's two"`);
    await server.query('CREATE TABLE notes AS SELECT generate_series(1, 5)', "it's two");
    const login = ['-h', server.host, '-p', String(server.port), '-U', server.user];
    writeFileSync(
      join(cli.folder, 'all.sql'),
      execFileSync(join(server.programs.folder, 'pg_dumpall'), [...login, '--clean']),
    );
    expect((await cli.save('all.sql')).untried).toBeNull();
    const params = { host: target.host, port: target.port, user: target.user };
    const run = await cli.live(params);
    expect(run.status, run.stdout + run.stderr).toBe(0);
    const restored = `SELECT mail, current_setting('work_mem'), pg_has_role('staff', 'MEMBER') FROM users`;
    expect(await target.query(restored, 'ampora', 'app')).toBe(`${ROW}\t777kB\tt`);
    expect(await target.query('SELECT count(*) FROM notes', "it's two")).toBe('5');
    const logins = 'SELECT rolname, rolcreatedb FROM pg_authid WHERE rolpassword IS NOT NULL';
    expect(await target.query(logins)).toBe('app\tt');
    expect(await cli.live(params)).toMatchObject({ status: 1, stderr: expect.stringContaining('has no data') });
    expect([ROW, 'SCRAM-SHA-256$'].flatMap((text) => filesWith(cli.data, text))).toEqual([]);
  });

  it('restores mysqldump --all-databases with its accounts into an empty server, and only there', async () => {
    const cli = shop();
    const source = await startMariaDbSource();
    const target = await startMariaDbSource();
    onTestFinished(() => Promise.all([source.stop(), target.stop()]).then(() => {}));
    source.sql(`CREATE DATABASE shop; CREATE DATABASE wiki; CREATE TABLE shop.users AS SELECT '${ROW}' AS mail;
      CREATE TABLE wiki.pages AS SELECT seq FROM seq_1_to_5; CREATE USER app@localhost IDENTIFIED BY 'its password';
      GRANT SELECT ON shop.* TO app@localhost; CREATE DEFINER = app@localhost VIEW shop.mails AS SELECT mail FROM shop.users`);
    writeFileSync(join(cli.folder, 'all.sql'), source.dump(['--all-databases']));
    expect((await cli.save('all.sql')).untried).toBeNull();
    const params = { login: cli.write('my.cnf', `[client]\nsocket=${target.socket}\nuser=root\n`) };
    const run = await cli.live(params);
    expect(run.status, run.stdout + run.stderr).toBe(0);
    expect(target.sql('SELECT mail, (SELECT count(*) FROM wiki.pages) FROM shop.mails')).toBe(`${ROW}\t5\n`);
    expect(target.sql('SHOW CREATE USER app@localhost')).toBe(source.sql('SHOW CREATE USER app@localhost'));
    expect(await cli.live(params)).toMatchObject({ status: 1, stderr: expect.stringContaining('has no data') });
  });

  // By default, point-in-time.slow.test.ts saves and restores a pgBackRest repository.
  const physical = [
    ['pg_basebackup', baseBackupSample],
    ['pgBackRest', pgBackRestSample],
  ] as const;

  it.each(physical.slice(0, isLongRun ? 2 : 1))(
    'restores %s as a data folder that PostgreSQL starts on',
    async (_, sample) => {
      const cli = shop();
      chmodSync(cli.folder, 0o755);
      await sample.make(cli.folder, cli.folder);
      const kept = await cli.save('backup');
      expect([kept.rehearsal?.ok, kept.steps.map(({ id }) => id)]).toEqual([true, ['restore', 'start']]);
      const run = await cli.live({ folder: join(cli.folder, 'new') });
      expect(run.stderr).toContain('Step start requires confirmation');
      expect(statSync(join(cli.folder, 'new/data')).mode & 0o777).toBe(0o700);
      const postgres = join(requirePostgres({ PATH: process.env['PATH'] ?? '' }).folder, 'postgres');
      const asOwner = process.getuid?.() === 0 ? 'chown -R postgres new && runuser -u postgres --' : '';
      const query = "SELECT 'lamps: ' || (count(*) > 0) FROM lamps";
      cli.write('query.sql', query);
      expect(
        shellIn(cli, `${asOwner} ${postgres} --single -D new/data -c archive_mode=off shop < query.sql`),
      ).toContain('lamps: true');
    },
  );
});

describe('MongoDB', () => {
  it(
    'restores an archive or a folder, and keeps non-empty collections',
    async () => {
      const PATH = await installPrograms('mongodb=8.3', 'mongo-tools=100.13');
      const cli = shop({ PATH });
      const shell = (script: string): string => shellIn(cli, `PATH='${PATH}'\n${script}`);
      async function startMongoDb(name: string): Promise<string> {
        const data = join(cli.folder, name);
        const log = join(cli.folder, `${name}.log`);
        const port = await freePort();
        mkdirSync(data);
        const options = [
          `--dbpath=${data}`,
          `--logpath=${log}`,
          `--port=${port}`,
          '--bind_ip=127.0.0.1',
          '--nounixsocket',
        ];
        const server = spawn('mongod', [...options, '--wiredTigerCacheSizeGB=0.25'], {
          env: { PATH },
          stdio: 'ignore',
        });
        onTestFinished(() => void server.kill('SIGKILL'));
        await vi.waitFor(() => expect(readFileSync(log, 'utf8')).toContain('Waiting for connections'), 60_000);
        return `mongodb://127.0.0.1:${port}`;
      }
      const source = await startMongoDb('source');
      const target = await startMongoDb('target');
      shell(`for db in shop wiki blog; do
          seq 30 | sed 's/.*/{"n": &, "mail": "${ROW}"}/' | mongoimport --quiet --uri=${source} --db=$db --collection="my orders"
        done
        mongodump --quiet --uri=${source} --db=shop --archive --gzip > shop.archive.gz
        mongodump --quiet --uri=${source} --db=wiki --gzip --out=wiki; mongodump --quiet --uri=${source} --db=blog --out=blog`);
      const count = (db: string): string =>
        shell(`mongoexport --quiet --uri=${target} --db=${db} --collection="my orders" | wc -l`);

      expect((await cli.save('shop.archive.gz')).untried).toContain('do not provide a temporary MongoDB');
      const run = await cli.live({ server: target });
      expect([run.status, count('shop')], run.stdout + run.stderr).toEqual([0, '30']);
      expect(await cli.live({ server: target })).toMatchObject({
        status: 1,
        stderr: expect.stringContaining('shop.my orders'),
      });
      expect(filesWith(cli.data, ROW)).toEqual([]);

      // Without mongod on the PATH, the dump is read but not restored.
      mkdirSync(join(cli.folder, 'tools'));
      shell('ln -s "$(command -v mongorestore)" "$(command -v mongoexport)" tools');
      const bench = new RestoreBench({ PATH: `${process.env['PATH'] ?? ''}:${join(cli.folder, 'tools')}` });
      onTestFinished(bench.cli.remove);
      const backups = {
        wiki: { at: join(cli.folder, 'wiki') },
        blog: { at: join(cli.folder, 'blog/blog'), engine: 'mongodump' },
      };
      const steps = Object.keys(backups).map((id) => ({ id, kind: 'restore', backup: id, on: 'db' }));
      bench.write({ backups, places: { db: { mongodb: target } } }, steps);
      const folders = await bench.run('live');
      expect([folders.status, count('wiki'), count('blog')], folders.why).toEqual([0, '30', '30']);
      expect(await bench.check('place-db')).toMatchObject({ outcome: 'pass' });
    },
    DOWNLOAD_MS,
  );
});
