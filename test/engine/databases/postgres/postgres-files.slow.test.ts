// @needs age, gpg, postgres
import { execFileSync } from 'node:child_process';
import {
  appendFileSync,
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { userInfo } from 'node:os';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { snappyStandIn } from '../../../support/snappy.ts';
import { listFiles } from '../../../../electron/engine/base/files/file-access.ts';
import { runAsAccount, serverAccount } from '../../../../electron/engine/backups/contents/account.ts';
import { requirePostgres } from '../../../../electron/engine/databases/postgres/server/temp-postgres.ts';
import { type Bench, clockAt, makeBench } from '../../../support/probe.ts';
import { proveOnce, rowsOf } from '../../../support/prove.ts';

const account = serverAccount();
let bench: Bench;
let home = '';
let programs = '';
let parcelsFile = '';
let indexFile = '';
let routesFile = '';
/** The WAL segments with the two deliveries made after the backups, and the segment that creates a tablespace. */
const later: string[] = [];
let lastCommitMs = 0;
const at = (...names: string[]): string => join(home, ...names);

function run(program: string, ...args: string[]): string {
  const [file = '', ...rest] = runAsAccount(account, [program, ...args]);
  const env = { PATH: `${programs}:/usr/bin:/bin`, PGHOST: home, PGUSER: 'depot', HOME: home, LC_ALL: 'C' };
  return execFileSync(file, rest, { cwd: home, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'], env }).trim();
}
const sql = (...texts: string[]): string => run('psql', '-XAtqd', 'depot', ...texts.flatMap((text) => ['-c', text]));
const barman = (...args: string[]): string => run('barman', '-c', at('barman.conf'), ...args);

/** The copy uses hard links, so replace a file instead of modifying it in place. */
function copyOf(name: string): string {
  const copy = at(`copy-${readdirSync(home).length}`);
  execFileSync('cp', ['-al', at(name), copy]);
  return copy;
}

function replace(path: string, change: (bytes: Buffer) => Buffer): void {
  const bytes = change(readFileSync(path));
  rmSync(path);
  writeFileSync(path, bytes);
}
const flip = (offset: number) => (bytes: Buffer) => bytes.fill((bytes[offset] ?? 0) ^ 0xff, offset, offset + 1);
const walFile = (server: string, name = ''): string => join(server, 'wals', name.slice(0, 16), name);

/**
 * Sets up a server with page checksums, a tablespace, a prepared transaction that locks a table, settings that must
 * never be applied, and no `postgres` role. It has 500 parcels at backup time and 700 at the end.
 */
beforeAll(() => {
  bench = makeBench();
  chmodSync(bench.folder, 0o755);
  programs = requirePostgres(bench.context().env).folder;
  home = join(bench.folder, 'pg');
  mkdirSync(home, { mode: 0o755 });
  if (account !== null) chownSync(home, account.uid, account.gid);
  run('initdb', '-D', 'live', '-U', 'depot', '-A', 'trust', '--no-sync', '--data-checksums', '--wal-segsize=1');
  run('mkdir', '-p', 'annex', 'annex-2', 'barman/depot/incoming');
  appendFileSync(
    at('live', 'postgresql.auto.conf'),
    `listen_addresses=''\nunix_socket_directories='${home}'\nfsync=off\nautovacuum=off\nmax_prepared_transactions=5\narchive_mode=on
archive_command='cp %p ${at('barman/depot/incoming')}/%f'\nrecovery_end_command='touch ${at('acted')}'\nexternal_pid_file='${at('acted')}'\n`,
  );
  writeFileSync(
    at('barman.conf'),
    `[barman]\nbarman_user=${account?.name ?? userInfo().username}\nbarman_home=${at('barman')}\nlog_file=${at('barman.log')}
[depot]\nconninfo=host=${home} user=depot dbname=depot\nstreaming_conninfo=host=${home} user=depot\nbackup_method=postgres
archiver=on\nimmediate_checkpoint=true\ncompression=gzip\npath_prefix=${programs}\n`,
  );
  run('pg_ctl', '-D', 'live', '-w', '-l', 'log', 'start');
  try {
    run('createdb', 'depot');
    sql(
      'CREATE TABLE parcels(id serial PRIMARY KEY, grams int); INSERT INTO parcels(grams) SELECT generate_series(1, 500)',
      'CREATE TABLE routes AS SELECT generate_series(1, 3) id',
      'VACUUM ANALYZE parcels, routes',
      'CHECKPOINT',
    );
    const fileOf = (name: string): string => sql(`SELECT pg_relation_filepath('${name}')`);
    [parcelsFile, indexFile, routesFile] = [fileOf('parcels'), fileOf('parcels_pkey'), fileOf('routes')];
    run('sh', '-c', 'tar -cf volume.tar live || test $? = 1'); // Exit code 1 means a file changed while being read.
    run('pg_basebackup', '-c', 'fast', '-N', '-D', 'plain');
    sql(
      `CREATE TABLESPACE annex LOCATION '${at('annex')}'`,
      'CREATE TABLE vans TABLESPACE annex AS SELECT generate_series(1, 7) id',
    );
    run('pg_basebackup', '-c', 'fast', '-N', '-Ft', '-Z1', '--manifest-checksums=SHA256', '-D', 'tars');
    barman('archive-wal', 'depot');
    barman('backup', 'depot');
    for (const more of [
      "BEGIN; LOCK vans; PREPARE TRANSACTION 'stuck'",
      "ALTER DATABASE depot SET session_preload_libraries = 'absent'",
    ]) {
      const insert = 'INSERT INTO parcels(grams) SELECT generate_series(1, 100)';
      later.push(sql(more, insert, 'SELECT pg_walfile_name(pg_switch_wal())'));
    }
    lastCommitMs = Date.now();
    const create = `CREATE TABLESPACE second LOCATION '${at('annex-2')}'`;
    later.push(run('psql', '-XAtqd', 'postgres', '-c', create, '-c', 'SELECT pg_walfile_name(pg_switch_wal())'));
  } finally {
    run('pg_ctl', '-D', 'live', '-w', '-m', 'fast', 'stop');
  }
  for (const name of readdirSync(at('barman/depot/incoming')))
    if (name > (later[1] ?? '')) renameSync(at('barman/depot/incoming', name), at(name));
  barman('archive-wal', 'depot');
  for (const name of ['acted', 'annex', 'annex-2']) rmSync(at(name), { recursive: true, force: true });
  run('mkdir', 'annex-2');
}, 180_000);
afterAll(() => bench.remove());

describe('PostgreSQL data files', () => {
  const probe = { kind: 'backup', engine: 'postgres-files' } as const;

  it('as tar archives are restored with their tablespace', async () => {
    const { proof } = await proveOnce({}, at('tars'));
    expect(proof).toMatchObject({ outcome: 'pass', backup: { engine: 'postgres-files' } });
    expect(rowsOf(proof)).toEqual({ parcels: 500, routes: 3, vans: 7 });
  });

  it('as plain files are verified against their manifest', async () => {
    const found = await bench.probe({ ...probe, at: at('plain'), level: 'intact' });
    expect(found).toMatchObject({ outcome: 'pass', evidence: { dated_by: 'pg_control' } });
  });

  it.each<[string, string, (copy: string) => void]>([
    ['a changed byte', 'plain', (copy) => replace(join(copy, parcelsFile), flip(5000))],
    ['a lost table', 'plain', (copy) => rmSync(join(copy, parcelsFile))],
    ['no pg_control', 'plain', (copy) => rmSync(join(copy, 'global/pg_control'))],
    ['a cut manifest', 'plain', (copy) => replace(join(copy, 'backup_manifest'), (bytes) => bytes.subarray(0, 9000))],
    ['no WAL', 'tars', (copy) => rmSync(join(copy, 'pg_wal.tar.gz'))],
    ['no main archive', 'tars', (copy) => rmSync(join(copy, 'base.tar.gz'))],
    [
      'a lost tablespace',
      'tars',
      (copy) => rmSync(join(copy, readdirSync(copy).find((name) => /^\d/u.test(name)) ?? '')),
    ],
  ])('fail with %s', async (_, name, damage) => {
    const copy = copyOf(name);
    damage(copy);
    const found = await bench.probe({ ...probe, at: copy, level: 'listed' });
    expect(found).toMatchObject({ outcome: 'fail', evidence: { level: 'seen', fault: 'damaged' } });
  });

  it('without a manifest fail on a bad page checksum', async () => {
    const copy = copyOf('plain');
    rmSync(join(copy, 'backup_manifest'));
    replace(join(copy, parcelsFile), flip(5000));
    const found = await bench.probe({ ...probe, at: copy, level: 'restored' });
    expect(found).toMatchObject({ outcome: 'fail', evidence: { level: 'listed' } });
    expect(found.summary).toContain(parcelsFile);
  });

  it('without a manifest fail for an emptied table, and for a zeroed index page that checksums miss', async () => {
    const copy = copyOf('plain');
    rmSync(join(copy, 'backup_manifest'));
    replace(join(copy, routesFile), () => Buffer.alloc(0));
    const emptied = await bench.probe({ ...probe, at: copy, level: 'restored' });
    expect(emptied).toMatchObject({ outcome: 'fail', summary: expect.stringContaining('routes in depot') });
    replace(join(copy, indexFile), (bytes) => bytes.fill(0, 8192, 2 * 8192));
    const found = await bench.probe({ ...probe, at: copy, level: 'restored' });
    expect(found).toMatchObject({ outcome: 'fail', summary: expect.stringMatching(/parcels_pkey in depot.*REINDEX/u) });
  });

  it('archived from a running server are restored with a warning', async () => {
    const { proof } = await proveOnce({}, at('volume.tar'));
    expect(proof.outcome).toBe('warn');
    expect(proof.summary).toContain('copied while the server was running');
    expect(rowsOf(proof)).toMatchObject({ parcels: 500 });
  });

  it('are left to a rehearsal if only production has their version, and keep that warning', async () => {
    const script =
      'mkdir other; tar -xf volume.tar -C other; for file in $(find other -name PG_VERSION); do echo 99 >$file; done';
    execFileSync('sh', ['-ec', script], { cwd: home });
    const found = await bench.probe(
      { kind: 'backup', engine: 'folder', at: at('other'), level: 'restored' },
      { productionImages: () => [{ engine: 'postgres', version: null }] },
    );
    expect(found).toMatchObject({ outcome: 'warn', evidence: { not_started: true, if_loaded: 'warn' } });
  });

  it('are not verified with an external tablespace', async () => {
    const found = await bench.probe({ ...probe, at: at('live'), level: 'restored' });
    expect(found).toMatchObject({ outcome: 'unknown', evidence: { reason: 'linked-folder' } });
  });
});

describe('a Barman backup', () => {
  const probe = { kind: 'backup', engine: 'barman' } as const;

  it('is recovered to the end of its archive', async () => {
    const { proof, proofs } = await proveOnce({}, at('barman'));
    expect(proofs).toHaveLength(1);
    expect(proof).toMatchObject({ outcome: 'pass', backup: { name: 'depot', engine: 'barman' } });
    expect(rowsOf(proof)).toEqual({ parcels: 700, routes: 3, vans: 7 });
  });

  it('is recovered from the layout of barman-cloud with snappy, inside an archive', async () => {
    const server = copyOf('barman/depot');
    const backup = join(server, 'base', readdirSync(join(server, 'base'))[0] ?? '');
    for (const name of readdirSync(backup).filter((one) => one !== 'backup.info')) {
      execFileSync('tar', ['-cf', join(backup, `${name}.tar`), '-C', join(backup, name), '.']);
      rmSync(join(backup, name), { recursive: true });
    }
    rmSync(join(server, 'wals', 'xlog.db'));
    replace(join(backup, 'data.tar'), snappyStandIn);
    renameSync(join(backup, 'data.tar'), join(backup, 'data.tar.snappy'));
    const last = walFile(server, later[1]);
    replace(last, (bytes) => snappyStandIn(gunzipSync(bytes)));
    for (const { path } of listFiles(join(server, 'wals')))
      renameSync(path, `${path}.${path === last ? 'snappy' : 'gz'}`);
    execFileSync('tar', ['-cf', at('bucket.tar'), '-C', server, 'base', 'wals']);
    const { proof } = await proveOnce({}, at('bucket.tar'));
    expect(proof.outcome).toBe('pass');
    expect(rowsOf(proof)).toMatchObject({ parcels: 700, vans: 7 });
  });

  it.each([0, 1])('fails without the segment of delivery %i', async (index) => {
    const server = copyOf('barman/depot');
    rmSync(walFile(server, later[index]));
    expect(await bench.probe({ ...probe, at: server, level: 'listed' })).toMatchObject({ outcome: 'fail' });
  });

  it('fails when the recovery ends inside its last segment', async () => {
    const server = copyOf('barman/depot');
    replace(walFile(server, later[1]), (bytes) => gzipSync(flip(2000)(gunzipSync(bytes))));
    const found = await bench.probe({ ...probe, at: server, level: 'restored' });
    expect(found).toMatchObject({ outcome: 'fail', evidence: { level: 'intact' } });
    expect(found.summary).toContain(`stopped at WAL segment ${later[1] ?? ''}`);
  });

  it('is not replayed where that would write to a tablespace of the lost server', async () => {
    const server = copyOf('barman/depot');
    renameSync(at(later[2] ?? ''), walFile(server, later[2]));
    const found = await bench.probe({ ...probe, at: server, level: 'restored' });
    expect(found).toMatchObject({ outcome: 'unknown', evidence: { reason: 'unsupported' } });
    expect(readdirSync(at('annex-2'))).toEqual([]);
  });

  it('measures the data loss from its last commit, regardless of file times', async () => {
    const server = copyOf('barman/depot');
    const info = join(server, 'base', readdirSync(join(server, 'base'))[0] ?? '', 'backup.info');
    replace(info, (bytes) => Buffer.from(bytes.toString().replace(/^end_time=\d{4}/mu, 'end_time=2001')));
    execFileSync('find', [join(server, 'wals'), '-type', 'f', '-exec', 'touch', '-d', '+2 hours', '{}', '+']);
    const after = (minutes: number) =>
      bench.probe(
        { ...probe, at: server, level: 'listed', rpo: '1h' },
        { clock: clockAt(new Date(lastCommitMs + minutes * 60_000).toISOString()) },
      );
    expect(await after(50)).toMatchObject({ outcome: 'pass' });
    expect(await after(130)).toMatchObject({ outcome: 'fail', evidence: { fault: 'too-old' } });
  });
});

describe('a WAL-G backup', () => {
  it('is never verified, and fails without its WAL', async () => {
    const segment = later[0] ?? '';
    for (const folder of ['basebackups_005', 'wal_005']) mkdirSync(at('wal-g', folder), { recursive: true });
    writeFileSync(at('wal-g', 'basebackups_005', `base_${segment}_backup_stop_sentinel.json`), '{}');
    expect((await proveOnce({}, at('wal-g'))).outcome).toBe('fail');
    writeFileSync(at('wal-g', 'wal_005', `${segment}.lz4`), 'not opened');
    expect((await proveOnce({}, at('wal-g'))).outcome).toBe('unknown');
  });
});

it("no restore test used a backup's settings, or left anything behind", () => {
  expect(['acted', 'annex'].filter((name) => existsSync(at(name)))).toEqual([]);
  expect(readdirSync(join(bench.folder, 'data', 'scratch'))).toEqual([]);
});
