/**
 * Runs a PostgreSQL server that archives to pgBackRest, Barman and a plain folder at once. Table `orders` gains one row
 * at a time. The server is later recovered to an earlier time, and continues on a second timeline.
 */
import { execFileSync } from 'node:child_process';
import { appendFileSync, chmodSync, chownSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { runAsAccount, serverAccount } from '../../electron/engine/backups/contents/account.ts';
import { requirePostgres } from '../../electron/engine/databases/postgres/server/temp-postgres.ts';

export const REPOSITORY_PASSPHRASE = 'a passphrase for the repository';

export interface WalHistory {
  home: string;
  /** The orders at each time are: 1; 1 2 3; 1 2 3 4 5, with no later commit on that timeline; 1 20. */
  times: Record<'beforeBackups' | 'first' | 'second' | 'idle' | 'newTimeline', string>;
  /** The segment with order 4. */
  middleSegment: string;
  /** Runs a program as the PostgreSQL account, in `home`. */
  run(program: string, ...args: string[]): string;
  remove(): void;
}

/** Leaves `repo`, `barman/shop`, `base/*` and `wal` in `home`. */
export function writeWalHistory(): WalHistory {
  const account = serverAccount();
  const home = mkdtempSync(join(tmpdir(), 'wal-'));
  chmodSync(home, 0o755);
  if (account !== null) chownSync(home, account.uid, account.gid);
  const programs = requirePostgres({ PATH: process.env['PATH'] ?? '' }).folder;
  const env = { PATH: `${programs}:/usr/bin:/bin`, PGHOST: home, PGUSER: 'postgres', HOME: home, LC_ALL: 'C' };
  const run: WalHistory['run'] = (...argv) => {
    const [file = '', ...rest] = runAsAccount(account, argv);
    return execFileSync(file, rest, { cwd: home, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'], env }).trim();
  };
  const sql = (...texts: string[]): string => run('psql', '-XAtqd', 'shop', ...texts.flatMap((text) => ['-c', text]));
  const order = (id: number): string => sql(`INSERT INTO orders VALUES (${id})`);
  const switchWal = (): string => sql('SELECT pg_walfile_name(pg_switch_wal())');
  const pause = (): string => sql('SELECT pg_sleep(1.1)');
  const mark = (): string => {
    pause();
    return new Date().toISOString();
  };
  const backrest = ['pgbackrest', `--config=${home}/pgbackrest.conf`, '--stanza=shop'] as const;
  const barman = (...args: string[]): string => run('barman', '-c', 'barman.conf', ...args, 'shop');
  const backUp = (name: string, type: string): void => {
    run(...backrest, `--type=${type}`, 'backup');
    barman('backup', '--wait');
    // The second one has no WAL of its own.
    run(
      'pg_basebackup',
      '-c',
      'fast',
      '-N',
      '-D',
      `base/${name}`,
      ...(type === 'full' ? [] : ['-Ft', '-Z1', '-Xnone']),
    );
  };
  const stop = (data: string): string => run('pg_ctl', '-D', data, '-w', '-m', 'fast', 'stop');

  run('mkdir', '-p', 'barman/shop/incoming', 'base', 'wal');
  run('initdb', '-D', 'live', '-U', 'postgres', '-A', 'trust', '--no-sync', '--wal-segsize=1');
  const archive = `cp %p ${home}/wal/%f && cp %p ${home}/%f && mv ${home}/%f ${home}/barman/shop/incoming && ${backrest.join(' ')} archive-push %p`;
  appendFileSync(
    join(home, 'live/postgresql.conf'),
    `listen_addresses=''\nunix_socket_directories='${home}'\nfsync=off\nautovacuum=off\narchive_mode=on\narchive_command='${archive}'\n`,
  );
  writeFileSync(
    join(home, 'pgbackrest.conf'),
    `[global]\nrepo1-path=${home}/repo\nrepo1-bundle=y\nrepo1-retention-full=2\nrepo1-cipher-type=aes-256-cbc\nrepo1-cipher-pass=${REPOSITORY_PASSPHRASE}
log-level-file=off\nlock-path=${home}/lock\nstart-fast=y\ncompress-level=1\n[shop]\npg1-path=${home}/live\npg1-socket-path=${home}\npg1-user=postgres\n`,
  );
  const server = `host=${home} user=postgres`;
  writeFileSync(
    join(home, 'barman.conf'),
    `[barman]\nbarman_user=${account?.name ?? userInfo().username}\nbarman_home=${home}/barman\nlog_file=${home}/barman.log\n[shop]
conninfo=${server}\nstreaming_conninfo=${server}\nbackup_method=postgres\narchiver=on\nimmediate_checkpoint=true\ncompression=gzip\npath_prefix=${programs}\n`,
  );
  const withServer = <T>(work: () => T): T => {
    run('pg_ctl', '-D', 'live', '-w', '-l', 'log', 'start');
    try {
      return work();
    } finally {
      stop('live');
    }
  };
  const { middleSegment, ...times } = withServer(() => {
    const beforeBackups = new Date().toISOString();
    run(...backrest, 'stanza-create');
    // The default strategy writes several WAL segments, which each archive would store and each test would read.
    run('createdb', '--strategy=file_copy', 'shop');
    sql('CREATE TABLE orders (id int PRIMARY KEY)');
    barman('switch-wal', '--force', '--archive');
    backUp('20260101', 'full');
    order(1);
    const first = mark();
    order(2);
    backUp('20260102', 'incr');
    order(3);
    const second = mark();
    sql("SELECT pg_create_restore_point('after the time')", 'SELECT txid_current()');
    switchWal();
    order(4);
    const segment = switchWal();
    order(5);
    const idle = mark();
    pause();
    sql('CHECKPOINT');
    return { beforeBackups, first, second, idle, middleSegment: segment };
  });
  const target = `--target=${times.first.replace('T', ' ').replace('Z', '+00')}`;
  run(...backrest, '--delta', '--type=time', target, '--target-action=promote', 'restore');
  const newTimeline = withServer(() => {
    while (sql('SELECT pg_is_in_recovery()') === 't') sql('SELECT pg_sleep(0.1)');
    order(20);
    const time = mark();
    order(21);
    return time;
  });
  barman('archive-wal');
  const remove = (): void => rmSync(home, { recursive: true, force: true });
  return { home, times: { ...times, newTimeline }, middleSegment, run, remove };
}
