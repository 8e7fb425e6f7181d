// @needs hosts
/** Reads real servers, and rebuilds them on others. */
import { join } from 'node:path';
import { writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { postgres } from '../../../../electron/engine/databases/postgres/engine.ts';
import { readStoredSettings } from '../../../../electron/engine/databases/postgres/stored-settings.ts';
import { type RootServer, startPostgresRoot } from '../../../support/postgres-root.ts';
import { makeBench } from '../../../support/probe.ts';
import { prepareServer, readServer, runClient } from '../../../support/prepare-server.ts';
import { RestoreBench } from '../../../support/restore-step.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';

useCheapScryptStandIn();

let root: Awaited<ReturnType<typeof startPostgresRoot>>;
beforeAll(async () => {
  root = await startPostgresRoot();
}, 600_000);
afterAll(() => root.stop());

const dump = (server: RootServer, ...argv: string[]): Buffer => server.run([...argv, '--username=postgres']);

function benchFor(
  { port }: RootServer,
  content: Buffer | string,
  databases: string[],
  { user = 'postgres', step = {} } = {},
): RestoreBench {
  const bench = new RestoreBench({ PATH: `${root.clients}:${process.env['PATH']}` });
  onTestFinished(() => bench.cli.remove());
  const at = bench.at(typeof content === 'string' ? 'backup.sql' : 'backup.dump');
  writeFileSync(at, content);
  const places = Object.fromEntries(
    databases.map((name) => [name, { postgres: name, host: '/run/postgresql', port, user }]),
  );
  const steps = databases.map((on) => ({ id: `restore-${on}`, backup: 'dump', on, ...step }));
  bench.write({ places, backups: { dump: { at } } }, steps);
  return bench;
}

async function restore(...args: Parameters<typeof benchFor>): Promise<void> {
  const run = await benchFor(...args).run('live');
  expect(run.status, run.why).toBe(0);
}

describe('settings and access rules', { timeout: 120_000 }, () => {
  it('come back, except those that would stop or block the new server', async () => {
    const old = root.startServer();
    old.sql(String.raw`CREATE DATABASE app; ALTER SYSTEM SET timezone = 'Europe/Oslo'; ALTER SYSTEM SET max_connections = 37;
      ALTER SYSTEM SET search_path = 'a b', public; ALTER SYSTEM SET log_line_prefix = 'it''s \ $(x) ';
      ALTER SYSTEM SET archive_command = 'upload --token hush'; ALTER SYSTEM SET archive_mode = on;
      ALTER SYSTEM SET synchronous_standby_names = 'spare'; ALTER SYSTEM SET shared_preload_libraries = 'absent';
      ALTER SYSTEM SET ssl = on;`);
    old.shell(`echo "include 'more.conf'" >>postgresql.conf; echo "work_mem = 9MB" >more.conf
      sed -i '1i host app all all reject' pg_hba.conf; echo 'staff kim postgres' >>pg_ident.conf`);
    const reading = readServer(postgres, old);
    expect(JSON.stringify(reading.server)).not.toContain('hush');
    expect(readServer(postgres, old).accounts).toEqual(reading.accounts);
    const fresh = root.startServer();
    const { warnings } = await prepareServer(reading, fresh);
    expect(warnings).toEqual([
      expect.stringContaining(': archive_command, archive_mode, synchronous_standby_names.'),
      expect.stringContaining(': shared_preload_libraries, ssl.'),
    ]);
    const shown = fresh.sql(
      'SHOW timezone; SHOW max_connections; SHOW search_path; SHOW log_line_prefix; SHOW work_mem; SHOW archive_mode',
    );
    expect(shown.split('\n')).toEqual(['Europe/Oslo', '37', '"a b", public', "it's \\ $(x) ", '9MB', 'off']);
    expect(() => fresh.shell('psql -h 127.0.0.1 app')).toThrow('rejects connection');
    expect(fresh.shell('tail -n 1 pg_ident.conf')).toBe('staff kim postgres');
  });

  it('are read from the data directory if a configuration outside it includes them', () => {
    const old = root.startServer();
    old.shell(`printf '%s\\n' 'work_mem = 9MB' 'temp_buffers = 3MB' >own.conf
      printf '%s\\n' "include '$PGDATA/own.conf'" 'temp_buffers = 5MB' 'jit = off' >"$PGDATA.conf"
      pg_ctl restart -l log -o "-c config_file=$PGDATA.conf"`);
    const settings = readStoredSettings(readServer(postgres, old).accounts.settings);
    expect(settings?.values).toEqual({ work_mem: '9MB', temp_buffers: '5MB' });
  });

  it.each(['local all all reject', 'local all all trust\nlocal all @missing trust'])(
    'undoes the unusable rules %j',
    async (rules) => {
      const old = root.startServer();
      old.sql('CREATE DATABASE app');
      old.shell(`echo '${rules}' >pg_hba.conf`);
      const fresh = root.startServer();
      fresh.shell('echo "synchronous_standby_names = mounted" >>postgresql.conf; pg_ctl reload');
      const { warnings } = await prepareServer(readServer(postgres, old), fresh);
      expect(warnings).toEqual([expect.stringContaining('pg_hba.conf'), expect.stringContaining('standby')]);
      fresh.restart();
      expect(fresh.sql('SHOW synchronous_standby_names')).toBe('');
    },
  );
});

it('restores every database of a pg_dumpall with its locale, also an empty one', { timeout: 120_000 }, async () => {
  const old = root.startServer();
  old.sql(`CREATE DATABASE words TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'da' ICU_RULES '&z < b';
    CREATE DATABASE notes TEMPLATE template0 LOCALE_PROVIDER builtin BUILTIN_LOCALE 'C.UTF-8';
    CREATE DATABASE "it's empty" TEMPLATE template0 LC_CTYPE 'C.utf8'; CREATE DATABASE spare;`);
  for (const name of ['words', 'notes']) old.sql("CREATE TABLE t AS SELECT unnest('{b,z}'::text[]) AS word", name);
  old.sql('CREATE EXTENSION citext', "it's empty");
  const reading = readServer(postgres, old);
  const fresh = root.startServer();
  fresh.sql(`CREATE DATABASE words; CREATE DATABASE "it's empty";`);
  expect((await prepareServer(reading, fresh)).isRestarted).toBe(false);
  await restore(fresh, dump(old, 'pg_dumpall').toString(), ['words', 'notes']);
  const rebuilt = readServer(postgres, fresh).server.databases.filter(({ name }) => !name.includes('_before_'));
  expect(rebuilt).toEqual(reading.server.databases);
  expect(rebuilt.map((database) => database.is_empty)).toEqual([true, false, true, false]);
  expect(fresh.sql('SELECT min(word) FROM t', 'words')).toBe('z');
});

describe('extensions', { timeout: 120_000 }, () => {
  function startWith(settings: string): RootServer {
    const server = root.startServer();
    server.sql('CREATE DATABASE app');
    server.shell(`echo "${settings}" >>postgresql.conf`);
    server.restart();
    return server;
  }

  it('loads hypertables, and refuses a dump of another TimescaleDB version', async () => {
    const old = startWith('shared_preload_libraries = timescaledb');
    old.sql(
      `CREATE EXTENSION timescaledb; CREATE TABLE meters (id int PRIMARY KEY); INSERT INTO meters VALUES (1);
      CREATE TABLE usage (at timestamptz NOT NULL, meter int REFERENCES meters); SELECT create_hypertable('usage', 'at');
      INSERT INTO usage SELECT now() - n * interval '1 day', 1 FROM generate_series(1, 25) n`,
      'app',
    );
    const fresh = root.startServer();
    expect(await prepareServer(readServer(postgres, old), fresh)).toMatchObject({ isRestarted: true, warnings: [] });
    await restore(fresh, dump(old, 'pg_dump', '-Fc', 'app'), ['app']);
    const insert =
      "INSERT INTO usage VALUES ('2001-01-01', 1); SELECT count(*), (SELECT count(*) FROM ONLY usage) FROM usage";
    expect(fresh.sql(insert, 'app')).toBe('26|0');
    const schedulers = "SELECT count(*) FROM pg_stat_activity WHERE datname = 'app' AND backend_type LIKE '%Scheduler'";
    await expect.poll(() => fresh.sql(schedulers)).toBe('1');

    const text = dump(old, 'pg_dumpall').toString();
    const other = await benchFor(fresh, text.replace(/(timescaledb_version\t)[\d.]+/u, '$12.0.1'), ['app']).run('live');
    expect(other.why).toContain('TimescaleDB 2.0.1');
    expect(fresh.sql(insert, 'app')).toBe('27|0');

    old.sql('DROP DATABASE app (FORCE)');
    await restore(old, text, ['app'], { step: { all_databases: true } });
    expect(old.sql(insert, 'app')).toBe('26|0');
  });

  const CRON = "CREATE EXTENSION pg_cron; SELECT cron.schedule('1 second', 'SELECT 42');";
  const HAS_RUN = 'SELECT EXISTS (SELECT FROM cron.job_run_details WHERE start_time > pg_postmaster_start_time())';

  it('verifies a dump with pg_cron on a laptop that lacks the extension', async () => {
    const old = startWith('shared_preload_libraries = pg_cron\ncron.database_name = app');
    old.sql(`${CRON} CREATE TABLE bills AS SELECT 6123 AS id`, 'app');
    const laptop = makeBench();
    onTestFinished(laptop.remove);
    writeFileSync(join(laptop.folder, 'app.sql'), dump(old, 'pg_dump', 'app'));
    const assert = [{ query: 'SELECT command FROM cron.job', stdout: { equals: 'SELECT 42' } }];
    const result = await laptop.probe({
      kind: 'backup',
      engine: 'postgres-plain',
      at: 'app.sql',
      level: 'asserted',
      assert,
    });
    expect(result.summary).toContain('is restorable');
    expect(result.summary).not.toContain('pg_cron');
  });

  it('loads pg_cron with its jobs paused, and keeps the existing data if a load fails', async () => {
    const old = startWith('shared_preload_libraries = pg_cron\ncron.database_name = app');
    old.sql(`${CRON} CREATE TABLE bills (id int CHECK (id < 7000)); INSERT INTO bills VALUES (6123)`, 'app');
    const text = dump(old, 'pg_dump', 'app').toString();
    const fresh = root.startServer();
    const { warnings } = await prepareServer(readServer(postgres, old), fresh);
    await restore(fresh, text, ['app']);

    const failed = await benchFor(fresh, text.replace('\n6123\n', '\n7123\n'), ['app']).run('live');
    expect(failed.why).toContain('violates check constraint');
    expect(failed.why).not.toContain('7123');
    expect(fresh.sql('SELECT id, command FROM bills, cron.job', 'app')).toBe('6123|SELECT 42');

    fresh.restart();
    await setTimeout(2_000);
    expect(fresh.sql(HAS_RUN, 'app')).toBe('f');
    fresh.sql(/ALTER SYSTEM [^,]+/u.exec(warnings.join())?.[0] ?? '');
    fresh.restart();
    await expect.poll(() => fresh.sql(HAS_RUN, 'app')).toBe('t');
  });

  it('brings back the jobs in the database postgres, which has no dump', async () => {
    const old = startWith('shared_preload_libraries = pg_cron');
    old.sql(CRON);
    const fresh = root.startServer();
    await prepareServer(readServer(postgres, old), fresh);
    expect(fresh.sql("SELECT command, current_setting('cron.launch_active_jobs') FROM cron.job")).toBe('SELECT 42|off');
  });
});

describe('the login that worked for reading', { timeout: 120_000 }, () => {
  const APPLICATION = { POSTGRESQL_USERNAME: 'app', POSTGRESQL_PASSWORD: 'of app' };

  it.each([
    ['postgres', 'local all all md5', { ...APPLICATION, POSTGRESQL_POSTGRES_PASSWORD: 'of admin' }],
    [
      'postgres',
      'local all all md5',
      { POSTGRES_USER: 'app', POSTGRES_PASSWORD: 'of app', POSTGRES_POSTGRES_PASSWORD: 'of admin' },
    ],
    ['app', 'local all all md5', APPLICATION],
    ['postgres', 'host all all all md5', { POSTGRES_PASSWORD: 'of admin' }],
    ['postgres', 'local all all peer', {}],
  ])('is %s again, with "%s" and %j', async (user, rule, variables) => {
    const server = root.startServer();
    server.sql(
      "ALTER ROLE postgres PASSWORD 'of admin'; CREATE USER app CREATEDB PASSWORD 'of app'; CREATE DATABASE app OWNER app;",
    );
    server.shell(`echo ${rule} >pg_hba.conf; pg_ctl reload`);
    Object.assign(server.env, variables);
    const { target, warnings } = await prepareServer(readServer(postgres, server), server);
    expect(warnings).toEqual([]);
    expect(runClient(server, target, ['psql', '-Atw'], 'SELECT current_user')).toBe(user);
  });

  it("can replace a database as the application's account", async () => {
    const server = root.startServer();
    server.sql('CREATE USER app CREATEDB; CREATE DATABASE app OWNER app;');
    server.sql('SET ROLE app; CREATE TABLE t AS SELECT 5', 'app');
    const archive = dump(server, 'pg_dump', '-Fc', 'app');
    server.sql('DROP TABLE t', 'app');
    await restore(server, archive, ['app'], { user: 'app' });
    expect(server.sql('TABLE t', 'app')).toBe('5');
  });
});
