/** Samples that are taken from a running database server. */
import { execFileSync } from 'node:child_process';
import { chmodSync, chownSync, cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runAsAccount, serverAccount } from '../../../../electron/engine/backups/contents/account.ts';
import { requirePostgres } from '../../../../electron/engine/databases/postgres/server/temp-postgres.ts';
import { type MariaDbSource, startMariaDbSource } from '../../../support/mariadb.ts';
import { makeBench } from '../../../support/probe.ts';
import { LAMPS_SQL, type Sample } from './sample.ts';

/** Runs a program in the server's folder and returns its output. */
type BesideServer = (program: string, ...words: string[]) => Buffer;

/**
 * @param back called with a server that contains the table, and with its folder
 * @param settings returns extra lines for postgresql.conf
 */
function withPostgres(back: (run: BesideServer, home: string) => void, settings = (_home: string) => ''): void {
  const bench = makeBench();
  const account = serverAccount();
  const home = join(bench.folder, 'pg');
  chmodSync(bench.folder, 0o755);
  mkdirSync(home);
  if (account !== null) chownSync(home, account.uid, account.gid);
  const PATH = `${requirePostgres(bench.context().env).folder}:${process.env['PATH'] ?? ''}`;
  const run: BesideServer = (...argv) => {
    const [program = '', ...words] = runAsAccount(account, argv);
    const env = { PATH, PGHOST: home, PGUSER: 'postgres', HOME: home, LC_ALL: 'C' };
    return execFileSync(program, words, { cwd: home, env, stdio: ['ignore', 'pipe', 'pipe'] });
  };
  run('initdb', '-D', 'data', '-U', 'postgres', '-A', 'trust', '--no-sync');
  const lines = `listen_addresses=''\nunix_socket_directories='${home}'\nfsync=off\n${settings(home)}\n`;
  writeFileSync(join(home, 'data/postgresql.conf'), lines, { flag: 'a' });
  run('pg_ctl', '-D', 'data', '-w', '-l', 'log', 'start');
  try {
    run('createdb', 'shop');
    run('psql', '-Xd', 'shop', '-c', LAMPS_SQL);
    back(run, home);
  } finally {
    run('pg_ctl', '-D', 'data', '-m', 'immediate', 'stop');
    bench.remove();
  }
}

export const postgresDump = (name: string, program: string, ...words: string[]): Sample => ({
  isSlow: true,
  make: (into) => withPostgres((run) => writeFileSync(join(into, name), run(program, ...words))),
});

const backrestOptions = (home: string): string[] => [
  '--no-config',
  '--stanza=shop',
  '--log-level-file=off',
  `--lock-path=${home}/lock`,
  `--repo1-path=${home}/repo`,
  `--pg1-path=${home}/data`,
];

export const pgBackRestSample: Sample = {
  isSlow: true,
  vital: /pg_data\/global\/pg_control/u,
  make: (into) =>
    withPostgres(
      (run, home) => {
        for (const words of [['stanza-create'], ['--start-fast', 'backup']])
          run('pgbackrest', ...backrestOptions(home), `--pg1-socket-path=${home}`, ...words);
        cpSync(join(home, 'repo'), join(into, 'backup'), { recursive: true, verbatimSymlinks: true });
        // When run as root, the restore test reads the backup as the PostgreSQL account.
        execFileSync('chmod', ['-R', 'a+rX', into]);
      },
      (home) => `archive_mode=on\narchive_command='pgbackrest ${backrestOptions(home).join(' ')} archive-push %p'`,
    ),
};

export const baseBackupSample: Sample = {
  isSlow: true,
  vital: /base\.tar/u,
  make: (into) =>
    withPostgres((run, home) => {
      run('pg_basebackup', '-c', 'fast', '-N', '-Ft', '-Z1', '-D', 'backup');
      cpSync(join(home, 'backup'), join(into, 'backup'), { recursive: true });
    }),
};

export const barmanSample: Sample = {
  isSlow: true,
  vital: /global\/pg_control$/u,
  make: (into) =>
    withPostgres(
      (run, home) => {
        run('mkdir', '-p', 'barman/shop/incoming');
        const server = `host=${home} user=postgres`;
        writeFileSync(
          join(home, 'barman.conf'),
          `[barman]\nbarman_user=${run('id', '-un').toString()}barman_home=${home}/barman\nlog_file=${home}/barman.log\n[shop]
conninfo=${server}\nstreaming_conninfo=${server}\nbackup_method=postgres\narchiver=on\nimmediate_checkpoint=true\ncompression=gzip\n`,
        );
        for (const words of [
          ['switch-wal', '--force', '--archive'],
          ['backup', '--wait'],
        ])
          run('barman', '-c', 'barman.conf', ...words, 'shop');
        cpSync(join(home, 'barman/shop'), join(into, 'backup'), { recursive: true });
      },
      (home) => `archive_mode=on\narchive_command='install -D %p ${home}/barman/shop/incoming/%f'`,
    ),
};

/** @param back called with a server that contains the table */
export const fromMariaDb = (back: (into: string, source: MariaDbSource) => void): Sample => ({
  isSlow: true,
  async make(into) {
    const source = await startMariaDbSource();
    try {
      source.sql(`CREATE DATABASE shop; USE shop; ${LAMPS_SQL}`);
      back(into, source);
    } finally {
      await source.stop();
    }
  },
});
