// @needs mariadb, zstd
import { execFileSync } from 'node:child_process';
import { appendFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { flipped } from '../../../support/damage.ts';
import { startMariaDbSource } from '../../../support/mariadb.ts';
import { type Bench, makeBench } from '../../../support/probe.ts';
import { proveOnce, rowsOf } from '../../../support/prove.ts';

let bench: Bench;
let stream: Buffer;
const at = (...names: string[]): string => join(bench.folder, ...names);
const probe = { kind: 'backup', engine: 'mariabackup' } as const;

function unpack(name: string): string {
  execFileSync('sh', ['-c', 'mkdir "$0" && mbstream -x -C "$0"', at(name)], { input: stream });
  return at(name);
}

/** The server has a password that the restore test is never given. */
beforeAll(async () => {
  bench = makeBench();
  const source = await startMariaDbSource();
  try {
    source.sql(`CREATE DATABASE ferry; USE ferry;
      CREATE TABLE crossings(id int PRIMARY KEY, pier varchar(40), KEY(pier)); INSERT INTO crossings SELECT seq, concat('pier ', seq) FROM seq_1_to_400;
      CREATE TABLE piers(id int) PARTITION BY HASH(id) PARTITIONS 2; CREATE TABLE notices(line text, FULLTEXT(line));
      FLUSH TABLES crossings, piers, notices FOR EXPORT; UNLOCK TABLES; ALTER USER root@localhost IDENTIFIED BY 'tide';`);
    const socket = source.sql('SELECT @@socket', 'tide').trim();
    const options = [`--socket=${socket}`, '--user=root', '--password=tide', `--target-dir=${bench.folder}`];
    stream = execFileSync('mariabackup', ['--no-defaults', '--backup', '--stream=xbstream', ...options], {
      cwd: bench.folder,
      maxBuffer: 2 ** 28,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  } finally {
    await source.stop();
  }
}, 120_000);
afterAll(() => bench.remove());

describe('a mariabackup backup', () => {
  it('is restored from a compressed stream', async () => {
    writeFileSync(at('ferry.xb.zst'), execFileSync('zstd', ['-1'], { input: stream, maxBuffer: 2 ** 28 }));
    const { proof } = await proveOnce({}, at('ferry.xb.zst'));
    expect(proof).toMatchObject({ outcome: 'pass', backup: { engine: 'mariabackup' } });
    expect(rowsOf(proof)).toEqual({ crossings: 400, piers: 0, notices: 0 });
  });

  it('is restored from a folder without modifying it or using its settings', async () => {
    const folder = unpack('whole');
    appendFileSync(
      join(folder, 'backup-my.cnf'),
      'innodb_undo_directory=/nowhere\ninnodb_data_file_path=/nowhere/ibdata1:12M\n',
    );
    const before = readFileSync(join(folder, 'xtrabackup_checkpoints'), 'utf8');
    const { proof } = await proveOnce({}, folder);
    expect(proof.outcome).toBe('pass');
    expect(rowsOf(proof)).toEqual({ crossings: 400, piers: 0, notices: 0 });
    expect(readFileSync(join(folder, 'xtrabackup_checkpoints'), 'utf8')).toBe(before);
  });

  it.each<[string, string, () => Buffer]>([
    ['cut inside a chunk', 'cut-off', () => stream.subarray(0, 100_000)],
    [
      'cut before its last file',
      'cut-off',
      () => stream.subarray(0, stream.lastIndexOf('XBSTCK01', stream.indexOf('xtrabackup_info'))),
    ],
    ['with a changed byte', 'damaged', () => flipped(stream, 100_000)],
  ])('fails as a stream %s', async (_, fault, damage) => {
    writeFileSync(at('broken.xb'), damage());
    const found = await bench.probe({ ...probe, at: at('broken.xb'), level: 'listed' });
    expect(found).toMatchObject({ outcome: 'fail', evidence: { fault } });
  });

  it('fails as a folder with a missing table file', async () => {
    rmSync(join(unpack('lacking'), 'ferry', 'crossings.ibd'));
    expect(await bench.probe({ ...probe, at: at('lacking'), level: 'restored' })).toMatchObject({ outcome: 'fail' });
    expect(readdirSync(at('data', 'scratch'))).toEqual([]);
  });

  it('fails for an orphaned data file', async () => {
    rmSync(join(unpack('nameless'), 'ferry', 'piers.frm'));
    const { proof } = await proveOnce({}, at('nameless'));
    expect(proof.outcome).toBe('fail');
    expect(proof.summary).toContain('1 table has a data file but no .frm file and could not be restored: ferry.piers.');
  });

  it.each([
    ['without the files of InnoDB', "--exclude='ib*' --exclude=backup-my.cnf .", 'MariaDB or MySQL data directory'],
    ['of one database', 'ferry', 'MariaDB or MySQL table files'],
  ])('is not verified as a tar %s', async (name, members, title) => {
    execFileSync('sh', ['-c', `tar -cf "$0.tar" -C "$0" ${members}`, unpack(name)]);
    const { proof } = await proveOnce({}, at(`${name}.tar`));
    expect([proof.outcome, proof.tree?.parts.map((part) => part.title)]).toEqual(['unknown', [title]]);
  });

  it('is not tested with programs from another release series', async () => {
    const info = join(unpack('older'), 'xtrabackup_info');
    writeFileSync(info, readFileSync(info, 'utf8').replace(/^server_version = \d+\.\d+/mu, 'server_version = 10.2'));
    const found = await bench.probe({ ...probe, at: at('older'), level: 'restored' });
    expect(found).toMatchObject({ outcome: 'unknown', evidence: { reason: 'version' } });
  });
});
