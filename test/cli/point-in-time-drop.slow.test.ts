// @needs postgres
/** Recovers a lone base.tar.gz and a pgBackRest repository to the time before a DROP DATABASE. */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ArchivingServer } from '../support/archiving-server.ts';
import { proveOnce, rowsOf } from '../support/prove.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { restoreIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

let server: ArchivingServer;
const times = { beforeShop: '', beforeBlog: '', duringDrop: '' };
const at = (name: string): string => server.at(name);
const baseTar = (): string[] => [at('base/base.tar.gz'), '--wal', at('wal')];

const sql = (database: string, ...texts: string[]): string => server.sql(database, ...texts);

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
  server = new ArchivingServer();
  const { home } = server;
  const backrest = ['pgbackrest', `--config=${home}/pgbackrest.conf`, '--stanza=shop'];
  writeFileSync(
    at('pgbackrest.conf'),
    `[global]\nrepo1-path=${home}/repo\nrepo1-bundle=y\nlog-level-file=off\nlock-path=${home}/lock\nstart-fast=y\ncompress-level=1
[shop]\npg1-path=${home}/live\npg1-socket-path=${home}\npg1-user=postgres\n`,
  );
  server.run('mkdir', 'wal');
  server.serve(`cp %p ${home}/wal/%f && ${backrest.join(' ')} archive-push %p`, () => {
    server.run(...backrest, 'stanza-create');
    sql('postgres', 'CREATE DATABASE shop', 'CREATE DATABASE blog');
    sql('shop', 'CREATE TABLE orders (id int)');
    sql('blog', 'CREATE TABLE posts (id int)');
    server.run(...backrest, '--type=full', 'backup');
    server.run('pg_basebackup', '-c', 'fast', '-N', '-D', 'base', '-Ft', '-Z1', '-Xnone');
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
  });
}, 180_000);
afterAll(() => server.remove());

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
    expect(server.queryPrinted(restore.commands.join('\n'), 'shop', 'SELECT count(*) FROM orders')).toBe('2');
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
