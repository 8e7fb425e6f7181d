// @needs etcd, redis
/** Tests Redis and etcd snapshots written by local servers, and a fixture written by Vault. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { VAULT_SNAPSHOT, withEtcd, withRedis } from '../../support/key-stores.ts';
import { makeBench } from '../../support/probe.ts';
import { engineOf, proveAs } from '../../support/prove-file.ts';

const bench = makeBench();
const at = (name: string): string => join(bench.folder, name);
const run = (program: string, args: readonly string[]): Buffer =>
  execFileSync(program, args, { cwd: bench.folder, stdio: 'pipe' });
const NO_PROGRAMS = { env: { PATH: at('nowhere') } };

/** @returns the name of the modified copy */
function changed(name: string, change: (bytes: Buffer) => Buffer): string {
  writeFileSync(at(`changed-${name}`), change(readFileSync(at(name))));
  return `changed-${name}`;
}
const replacing = (from: string, to: string) => (bytes: Buffer) =>
  Buffer.from(bytes.toString('latin1').replace(from, to), 'latin1');

afterAll(() => bench.remove());

describe('a Redis snapshot', () => {
  beforeAll(() => {
    return withRedis(bench.folder, (ask) => {
      const save = (name: string, ...lines: string[]): void => {
        ask(...lines, 'SAVE');
        cpSync(at('dump.rdb'), at(name));
      };
      save('empty.rdb');
      save('expired.rdb', 'SET visit 1 PX 900');
      save('sound.rdb', 'FLUSHALL', 'SET lamp burning', 'RPUSH wicks a b', 'SELECT 20', 'HSET oil kind whale');
      writeFileSync(at('piped.rdb'), run('redis-cli', ['-s', 'r.sock', '--rdb', '-']));
    });
  });

  it.each(['sound.rdb', 'piped.rdb'])(
    'is loaded into a server, and all its databases are counted: %s',
    async (name) => {
      expect(await engineOf(bench, name)).toBe('redis');
      expect(await proveAs(bench, 'redis', name)).toMatchObject({ outcome: 'pass', rows: { db0: 2, db20: 1 } });
      expect(readdirSync(at('data/scratch'))).toEqual([]);
    },
  );

  it('fails when it is empty, but not when its keys have expired since', async () => {
    expect(await proveAs(bench, 'redis', 'empty.rdb')).toMatchObject({ outcome: 'fail', evidence: { fault: 'empty' } });
    await expect.poll(async () => (await proveAs(bench, 'redis', 'expired.rdb')).summary).toContain('1 expired key');
  });

  it('gets a warning when a message follows it, and fails when another snapshot does', async () => {
    const followedBy = (more: (bytes: Buffer) => Buffer) =>
      proveAs(
        bench,
        'redis',
        changed('sound.rdb', (bytes) => Buffer.concat([bytes, more(bytes)])),
      );
    expect(await followedBy(() => Buffer.from('Done.\n'))).toMatchObject({ outcome: 'warn', rows: { db0: 2 } });
    expect(await followedBy((bytes) => bytes)).toMatchObject({ outcome: 'fail' });
  });

  it('without a server fails if truncated or modified, and is not verified if intact', async () => {
    for (const change of [(bytes: Buffer) => bytes.subarray(0, -12), replacing('burning', 'burnout')])
      expect((await proveAs(bench, 'redis', changed('sound.rdb', change), NO_PROGRAMS)).outcome).toBe('fail');
    expect(await proveAs(bench, 'redis', 'sound.rdb', NO_PROGRAMS)).toMatchObject({
      outcome: 'unknown',
      evidence: { reason: 'server-missing' },
    });
  });

  it.each([
    ['is too new for the server', replacing('REDIS00', 'REDIS07'), 'unknown'],
    ['is damaged', replacing('\x07burning', '\x37burning'), 'fail'],
  ])('without a checksum, which %s', async (_, change, outcome) => {
    const name = changed('sound.rdb', (bytes) => change(bytes).fill(0, bytes.length - 8));
    expect((await proveAs(bench, 'redis', name)).outcome).toBe(outcome);
  });
});

describe('an etcd snapshot', () => {
  beforeAll(() => {
    return withEtcd(bench.folder, (ask) => {
      ask(['put', '/gone/a', '1']);
      ask(['del', '/gone/a']);
      ask(['snapshot', 'save', 'empty.db']);
      const pods = Array.from(
        { length: 100 },
        (_, index) => `put /registry/pods/p${index} ${'x'.repeat(90 * index + 1)}`,
      );
      ask(['txn'], `\n${[...pods, 'put /lamps/a burning', 'put alone 1'].join('\n')}\n\n\n`);
      ask(['put', '/registry/pods/p1', 'again']);
      ask(['del', '/registry/pods/p2']);
      ask(['snapshot', 'save', 'sound.db']);
    });
  });

  it('is restored, and only the keys that are still there are counted', async () => {
    expect(await engineOf(bench, 'sound.db')).toBe('etcd');
    const { outcome, rows } = await proveAs(bench, 'etcd', 'sound.db');
    expect([outcome, rows]).toEqual(['pass', { '/registry/pods/': 99, '/lamps/': 1, '(other keys)': 1 }]);
    expect(await proveAs(bench, 'etcd', 'empty.db')).toMatchObject({ outcome: 'fail', evidence: { fault: 'empty' } });
    expect(readdirSync(at('data/scratch'))).toEqual([]);
  });

  it.each([
    ['without its checksum', (bytes: Buffer) => bytes.subarray(0, -32), 'cut-off'],
    ['cut', (bytes: Buffer) => bytes.subarray(0, 10_000), 'cut-off'],
    ['changed', replacing('burning', 'burnout'), 'damaged'],
  ])('fails %s', async (_, change, fault) => {
    const found = await proveAs(bench, 'etcd', changed('sound.db', change));
    expect(found).toMatchObject({ outcome: 'fail', evidence: { fault } });
  });

  it("is not verified without its program, and neither is a data folder's database", async () => {
    expect((await proveAs(bench, 'etcd', 'sound.db', NO_PROGRAMS)).evidence['reason']).toBe('tool-missing');
    expect((await proveAs(bench, 'etcd', 'live/member/snap/db')).evidence['reason']).toBe('unsupported');
  });
});

it('an etcd snapshot names its alarm and its encrypted values', async () => {
  mkdirSync(at('full'));
  await withEtcd(
    at('full'),
    (ask) => {
      ask(['put', '/registry/secrets/shop/login', 'k8s:enc:secretbox:v1:first:noise']);
      expect(() => ask(['put', '/large'], 'x'.repeat(300_000))).toThrow('space exceeded');
      ask(['snapshot', 'save', 'alarm.db']);
    },
    ['--quota-backend-bytes=200000'],
  );
  const { outcome, summary } = await proveAs(bench, 'etcd', 'full/alarm.db');
  expect(outcome).toBe('warn');
  expect(summary).toMatch(/NOSPACE alarm.* 1 value is encrypted/u);
});

describe('a Vault snapshot', () => {
  const SUMMED = ['meta.json', 'state.bin', 'SHA256SUMS'];
  beforeAll(() => {
    cpSync(VAULT_SNAPSHOT, at('vault.snap'));
    mkdirSync(at('vault'));
    run('tar', ['-C', 'vault', '-xzf', 'vault.snap']);
    run('tar', ['-C', 'vault', '-czf', 'unsealed.snap', ...SUMMED]);
    writeFileSync(at('vault/state.bin'), replacing('core/mounts', 'core/mounds')(readFileSync(at('vault/state.bin'))));
    run('tar', ['-C', 'vault', '-czf', 'changed.snap', ...SUMMED, 'SHA256SUMS.sealed']);
  });

  it('is intact and counted, but not verified without its keys', async () => {
    expect(await engineOf(bench, 'vault.snap')).toBe('vault');
    const found = await proveAs(bench, 'vault', 'vault.snap');
    expect(found).toMatchObject({ outcome: 'unknown', evidence: { reason: 'sealed', level: 'intact' } });
    expect(Object.keys(found.rows).toSorted()).toEqual(['core/', 'logical/', 'sys/']);
  });

  it.each(['unsealed.snap', 'changed.snap'])('fails its own checksums: %s', async (name) => {
    const found = await proveAs(bench, 'vault', name);
    expect(found.outcome).toBe('fail');
    expect(found.summary).toContain('SHA256SUMS');
  });
});
