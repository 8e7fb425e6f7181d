// @needs postgres
/** Tests that data is never passed off as recovered if its WAL was not replayed or its checks did not finish. */
import { existsSync, readdirSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ArchivingServer } from '../support/archiving-server.ts';
import { makeBench } from '../support/probe.ts';
import { proveIn } from '../support/prove.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { restoreIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const NOT_REPLAYED = 'cannot be replayed, because the PostgreSQL data files are inside another archive';
let server: ArchivingServer;
let withForeignLocale = '';

beforeAll(() => {
  server = new ArchivingServer();
  server.run('mkdir', 'wal', 'tars');
  server.serve(`cp %p ${server.at('wal')}/%f`, () => {
    server.sql('postgres', 'CREATE TABLE orders AS SELECT 1 AS id');
    server.run('pg_basebackup', '-c', 'fast', '-N', '-D', 'base');
    server.sql('postgres', "UPDATE pg_database SET datcollate = 'xx_XX.UTF-8' WHERE datname = 'postgres'");
    server.sql('template1', 'SELECT pg_sleep(1.1)');
    withForeignLocale = new Date().toISOString();
    server.sql('template1', 'CREATE TABLE later (id int)');
  });
  server.run('tar', '-cf', 'tars/plain.tar', '-C', 'base', '.');
  server.run('tar', '-cf', 'tars/nested.tar', '-C', 'tars', 'plain.tar');
  server.run('tar', '-cf', 'tars/uploads.tar', 'log');
}, 180_000);
afterAll(() => server.remove());

function newBench(backup: object = {}): RestoreBench {
  const bench = new RestoreBench();
  onTestFinished(bench.cli.remove);
  const backups = { database: { at: server.at('base'), wal: server.at('wal'), ...backup } };
  bench.write({ backups, places: { data: { folder: bench.at('pgdata') } } }, [{ backup: 'database', on: 'data' }]);
  return bench;
}

describe('a WAL archive for data files inside an archive', { timeout: 120_000 }, () => {
  const source = (name: string): string[] => [server.at(`tars/${name}.tar`), '--wal', server.at('wal')];

  it.each(['plain', 'nested'])('is refused by prove: %s', async (name) => {
    const { proof } = await proveIn(newBench().cli, ...source(name));
    expect(proof).toMatchObject({ outcome: 'unknown', summary: expect.stringContaining(NOT_REPLAYED) });
  });

  it('is refused by restore, the check and the step', async () => {
    const bench = newBench({ at: server.at('tars/plain.tar') });
    const restore = await restoreIn(bench.cli, ...source('plain'), '--time', 'now', '--to', 'new');
    expect(restore).toMatchObject({ written: 'nothing', summary: expect.stringContaining(NOT_REPLAYED) });
    expect((await bench.check('backup-database'))?.summary).toContain(NOT_REPLAYED);
    expect((await bench.run('live')).why).toContain(NOT_REPLAYED);
    expect(readdirSync(bench.at('pgdata'))).toEqual([]);
  });

  it('does not affect a backup of other files', async () => {
    const { proof } = await proveIn(newBench().cli, ...source('uploads'));
    expect(proof.outcome, proof.summary).toBe('pass');
    expect(proof.backup.source.wal).toBeUndefined();
  });
});

it('refuses restore.target for a backup without a WAL archive, unless it is empty', async () => {
  const bench = makeBench();
  onTestFinished(() => bench.remove());
  const check = (engine: 'postgres-files' | 'tar', at: string, target: string) =>
    bench.probe({ kind: 'backup', engine, at: server.at(at), level: 'listed', restore: { target } });
  const refused = { outcome: 'unknown', summary: expect.stringContaining('requires a WAL archive') };
  expect(await check('postgres-files', 'base', withForeignLocale)).toMatchObject(refused);
  expect(await check('tar', 'tars/uploads.tar', withForeignLocale)).toMatchObject(refused);
  expect(await check('tar', 'tars/uploads.tar', '')).toMatchObject({ outcome: 'pass' });
});

describe('a data folder that this laptop cannot check', { timeout: 120_000 }, () => {
  it('is not restored to a time', async () => {
    const bench = newBench();
    const run = await bench.run('live', '--time', withForeignLocale);
    expect(run.why).toMatch(/locale.*No changes were made/u);
    expect(existsSync(bench.at('pgdata'))).toBe(false);
  });

  it('is restored to the end of its archive, and marked as not verified', async () => {
    const { cli } = newBench();
    const restore = await restoreIn(cli, server.at('base'), '--wal', server.at('wal'), '--to', 'new');
    expect(restore, restore.summary).toMatchObject({ outcome: 'warn', written: 'all' });
    expect(restore.notes[0]).toMatch(/^Not verified: .*locale/u);
  });
});
