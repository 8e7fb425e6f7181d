/** Sites that use PostgreSQL. */
import { until } from '../daemon.ts';
import type { Scenario } from './rehearse-starter.ts';
import type { Site } from './site.ts';

const PSQL = 'psql -XqAt -v ON_ERROR_STOP=1 -h "$PWD" -U postgres';
const READ = "-c 'SET ROLE reader' -c 'TABLE notes'";
const DAMAGE = `${PSQL} app -c "UPDATE notes SET state = 'damaged'"`;

async function startPostgres(site: Site): Promise<void> {
  site.sh('mkdir wal; initdb --no-sync -U postgres --wal-segsize=1 live');
  site.write(
    'live/postgresql.auto.conf',
    `listen_addresses = ''\nunix_socket_directories = '${site.place.folder}'\nmax_connections = 150
archive_mode = on\narchive_command = 'cp %p ${site.path('wal')}/%f'\n`,
  );
  await site.serve('postgres', 'postgres -D live', `${PSQL} -l`);
  site.sh(
    PSQL,
    `CREATE ROLE "Shop Owner"; CREATE ROLE reader; CREATE DATABASE app OWNER "Shop Owner";\n\\c app
    CREATE TABLE of_postgres (); GRANT SELECT ON of_postgres TO PUBLIC; SET ROLE "Shop Owner";
    CREATE TABLE notes AS SELECT 'good' AS state; GRANT SELECT ON notes TO reader;`,
  );
}

function fromDump(backup: string, dump: string, faults: Scenario['faults']): Scenario {
  return {
    starter: 'postgres',
    programs: ['psql', 'pg_restore'],
    async build(site) {
      await startPostgres(site);
      site.sh(`pg_dump -h "$PWD" -U postgres app ${dump} > ${backup}; ${DAMAGE}`);
      return { backup, host: site.place.folder, database_owner: 'Shop Owner' };
    },
    present: `${PSQL} app ${READ}`,
    kept: `${PSQL} "$(${PSQL} -c "SELECT datname FROM pg_database WHERE datname ~ '^app_before'")" ${READ}`,
    faults,
  };
}

export const postgres = fromDump('app.dump', '-Fc', [{ step: 'dump-whole', spoil: 'truncate -s -20 app.dump' }]);
export const postgresText = fromDump('app.sql.gz', '--create --clean | gzip', [
  { step: 'dump-whole', spoil: 'pg_dump -h "$PWD" -U postgres app | head -n -20 | gzip > app.sql.gz' },
]);

export const postgresPitr: Scenario = {
  starter: 'postgres-pitr',
  programs: ['psql', 'postgres', 'pg_ctl', 'pg_controldata', 'pg_verifybackup'],
  async build(site) {
    await startPostgres(site);
    // The good state exists only in the WAL.
    site.sh(`${DAMAGE}; pg_basebackup -h "$PWD" -U postgres --checkpoint=fast --no-sync -D base-1`);
    site.sh(`${PSQL} app -c "UPDATE notes SET state = 'good'"; sleep 1`);
    const restore_to = new Date().toISOString();
    const last = site.sh(`${DAMAGE} -c 'SELECT pg_walfile_name(pg_switch_wal())'`);
    await until('the WAL is archived', () => site.sh('ls wal').includes(last), 60_000);
    site.stopServices();
    const query = "SELECT count(*) FROM notes WHERE state = 'good'";
    return { backup: 'base-*', wal: site.path('wal'), folder: site.path('live'), restore_to, query };
  },
  present: `test ! -e wal/00000002.history; ${readStopped('live')}`,
  kept: readStopped('live.restore/*/before'),
  faults: [{ step: 'replay', spoil: 'rm wal/*' }],
};

function readStopped(folder: string): string {
  return `trap 'pg_ctl -s stop -D ${folder}' EXIT; pg_ctl -s start -l postgres.log -D ${folder}; ${PSQL} app ${READ}`;
}
