// @needs mariadb, redis
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, expect, it, vi } from 'vitest';
import { startMariaDbSource } from '../../support/mariadb.ts';
import { type Bench, makeBench } from '../../support/probe.ts';
import { proveOnce } from '../../support/prove.ts';

let bench: Bench;
const testFor = (engine: string, at: string) =>
  bench.probe(
    { kind: 'backup', engine: 'folder', at, level: 'restored' },
    { productionImages: () => [{ engine, version: null }] },
  );

beforeAll(async () => {
  bench = makeBench();
  const source = await startMariaDbSource();
  const copyTo = (name: string) => execFileSync('cp', ['-a', dirname(source.socket), join(bench.folder, name)]);
  try {
    const pidFile = source.sql('SELECT @@pid_file').trim();
    copyTo('running');
    source.sql('SHUTDOWN');
    await vi.waitUntil(() => !existsSync(pidFile), { timeout: 60_000 });
    copyTo('stopped');
  } finally {
    await source.stop();
  }
  return () => bench.remove();
}, 120_000);

it('the directory of a stopped server passes once a rehearsal has started it', async () => {
  expect(await testFor('mysql', 'stopped')).toMatchObject({
    outcome: 'warn',
    evidence: { not_started: true, if_loaded: 'pass' },
  });
});

it('the directory of a running server keeps a warning with the command for a dump', async () => {
  const { summary, evidence } = await testFor('mysql', 'running');
  expect(evidence).toMatchObject({ if_loaded: 'warn' });
  expect(summary).toContain('--single-transaction');
});

it('a directory is not verified without a stored server of its engine', async () => {
  expect(await testFor('postgres', 'stopped')).toMatchObject({ outcome: 'unknown' });
  const { proof } = await proveOnce({}, join(bench.folder, 'stopped'));
  expect(proof).toMatchObject({ outcome: 'unknown', backup: { engine: 'folder' } });
  expect(proof.summary).toContain('blackstart system add');
});

it('the append-only directory of Redis is left to a rehearsal', async () => {
  const script = `mkdir carts; cd carts; redis-server --port 0 --unixsocket s --appendonly yes --save '' &
    until redis-cli -s s set lantern 1 | grep OK; do sleep 0.1; done; redis-cli -s s shutdown; wait`;
  execFileSync('sh', ['-c', script], { cwd: bench.folder, stdio: 'ignore', timeout: 30_000 });
  expect(await testFor('redis', 'carts')).toMatchObject({ evidence: { not_started: true, if_loaded: 'pass' } });
});
