// @needs postgres
// @long
/** Recovers a lone base.tar.gz and a pgBackRest repository to the time before a DROP DATABASE. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, chmodSync, chownSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { runAsAccount, serverAccount } from '../../electron/engine/backup/contents/postgres/account.ts';
import { requirePostgres } from '../../electron/engine/backup/contents/postgres/scratch-postgres.ts';
import { proveOnce, rowsOf } from '../support/prove.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { restoreIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const account = serverAccount();
let [home, programs] = ['', ''];
const times = { beforeShop: '', beforeBlog: '', duringDrop: '' };
const at = (name: string): string => join(home, name);
const baseTar = (): string[] => [at('base/base.tar.gz'), '--wal', at('wal')];

function run(...argv: string[]): string {
  const [file = '', ...rest] = runAsAccount(account, argv);
  const env = { PATH: `${programs}:/usr/bin:/bin`, PGHOST: home, PGUSER: 'postgres', HOME: home, LC_ALL: 'C' };
  return execFileSync(file, rest, { cwd: home, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'], env }).trim();
}

const sql = (database: string, ...texts: string[]): string =>
  run('psql', '-XAtqd', database, ...texts.flatMap((text) => ['-c', text]));

function mark(): string {
  const time = new Date().toISOString();
  sql('postgres', 'SELECT pg_sleep(0.05)');
  return time;
}

function newBench(): RestoreBench {
  const bench = new RestoreBench();
  onTestFinished(bench.cli.remove);
  return bench;
}

beforeAll(() => {
  home = mkdtempSync(join(tmpdir(), 'drop-'));
  chmodSync(home, 0o755);
  if (account !== null) chownSync(home, account.uid, account.gid);
  programs = requirePostgres({ PATH: process.env['PATH'] ?? '' }).folder;
  const backrest = ['pgbackrest', `--config=${home}/pgbackrest.conf`, '--stanza=shop'];
  writeFileSync(
    at('pgbackrest.conf'),
    `[global]\nrepo1-path=${home}/repo\nrepo1-bundle=y\nlog-level-file=off\nlock-path=${home}/lock\nstart-fast=y\ncompress-level=1
[shop]\npg1-path=${home}/live\npg1-socket-path=${home}\npg1-user=postgres\n`,
  );
  run('mkdir', 'wal');
  run('initdb', '-D', 'live', '-U', 'postgres', '-A', 'trust', '--no-sync', '--wal-segsize=1');
  appendFileSync(
    at('live/postgresql.conf'),
    `listen_addresses=''\nunix_socket_directories='${home}'\nfsync=off\nautovacuum=off\narchive_mode=on
archive_command='cp %p ${home}/wal/%f && ${backrest.join(' ')} archive-push %p'\n`,
  );
  run('pg_ctl', '-D', 'live', '-w', '-l', 'log', 'start');
  try {
    run(...backrest, 'stanza-create');
    sql('postgres', 'CREATE DATABASE shop', 'CREATE DATABASE blog');
    sql('shop', 'CREATE TABLE orders (id int)');
    sql('blog', 'CREATE TABLE posts (id int)');
    run(...backrest, '--type=full', 'backup');
    run('pg_basebackup', '-c', 'fast', '-N', '-D', 'base', '-Ft', '-Z1', '-Xnone');
    sql('shop', 'INSERT INTO orders VALUES (1), (2)', 'SELECT pg_sleep(1.1)');
    times.beforeShop = mark();
    sql('postgres', 'DROP DATABASE shop');
    // This time the last commit is in an earlier segment than the drop.
    sql('blog', 'INSERT INTO posts VALUES (1), (2), (3)', 'SELECT pg_switch_wal()');
    times.beforeBlog = mark();
    sql('postgres', 'DROP DATABASE blog');
    // A stand-in for a DROP DATABASE that is still running: it has marked the database and not yet committed.
    sql('postgres', 'CREATE DATABASE wiki STRATEGY file_copy');
    sql('postgres', "UPDATE pg_database SET datconnlimit = -2 WHERE datname = 'wiki'");
    times.duringDrop = mark();
    sql('postgres', 'CREATE TABLE notes AS SELECT 1 AS id');
  } finally {
    run('pg_ctl', '-D', 'live', '-w', '-m', 'fast', 'stop');
  }
}, 180_000);
afterAll(() => rmSync(home, { recursive: true, force: true }));

describe('a base backup with its WAL', { timeout: 180_000 }, () => {
  it('is replayed to the end from a lone base.tar.gz', async () => {
    const { proof } = await proveOnce({}, ...baseTar());
    expect(rowsOf(proof), proof.summary).toEqual({ notes: 1 });
  });

  it('keeps a database that is dropped next, also with the printed commands', async () => {
    const target = at('restored');
    const restore = await restoreIn(newBench().cli, ...baseTar(), '--time', times.beforeShop, '--to', target);
    expect(restore, restore.summary).toMatchObject({ outcome: 'pass', recovered_to: times.beforeShop });
    expect(restore.notes).toContain('Recovery stopped before a later DROP DATABASE.');
    rmSync(target, { recursive: true });
    run('sh', '-ec', restore.commands.join('\n').replace(/ start$/u, ' -l printed.log start'));
    try {
      while (sql('postgres', 'SELECT pg_is_in_recovery()') === 't') sql('postgres', 'SELECT pg_sleep(0.1)');
      expect(sql('shop', 'SELECT count(*) FROM orders')).toBe('2');
    } finally {
      run('pg_ctl', '-D', sql('postgres', 'SHOW data_directory'), '-m', 'immediate', 'stop');
    }
  });

  it('keeps a database that is dropped at the start of a segment, with pgBackRest', async () => {
    const { proof } = await proveOnce({}, at('repo'), '--time', times.beforeBlog);
    expect(proof, proof.summary).toMatchObject({ outcome: 'pass', evidence: { stopped_before_drop: true } });
    expect(rowsOf(proof)).toEqual({ posts: 3 });
  });

  it('is restored by a step, unless a database is half dropped at the time', async () => {
    const bench = newBench();
    const backups = { database: { at: at('base/base.tar.gz'), wal: at('wal') } };
    bench.write({ backups, places: { data: { folder: bench.at('pgdata') } } }, [{ backup: 'database', on: 'data' }]);
    const restored = await bench.run('rehearsal', '--time', times.beforeShop);
    expect(restored.status, restored.why).toBe(0);
    expect(restored.events('rpo.measured')).toMatchObject([{ newest_at: times.beforeShop, newest_of: 'wal' }]);
    const refused = await bench.run('live', '--time', times.duringDrop);
    expect(refused.status).not.toBe(0);
    expect(JSON.stringify(refused.events('step.result'))).toContain('part of DROP DATABASE wiki');
    expect(existsSync(bench.at('pgdata'))).toBe(false);
  });
});
