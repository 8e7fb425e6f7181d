// @needs postgres
/**
 * Recovers an archive into which a test restore has written a timeline of its own, and stops recoveries and rehearsals
 * at their start.
 */
import { appendFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { factsOf } from '../../electron/contract/backup-facts.ts';
import type { OpenedContent } from '../../electron/engine/backups/core/context.ts';
import { specFor } from '../../electron/engine/backups/core/spec.ts';
import { verifyBackup } from '../../electron/engine/restore/verify/verify-backup.ts';
import { periodOf } from '../../electron/engine/comparison/backups/backup-period.ts';
import { makeBench } from '../support/probe.ts';
import { ArchivingServer } from '../support/archiving-server.ts';
import { proveOnce, rowsOf } from '../support/prove.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { restoreIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

function newBench(): RestoreBench {
  const bench = new RestoreBench();
  onTestFinished(bench.cli.remove);
  return bench;
}

/** Returns the pgBackRest command for the server's own repository. */
function configureBackrest(server: ArchivingServer): string[] {
  const { home } = server;
  writeFileSync(
    server.at('pgbackrest.conf'),
    `[global]\nrepo1-path=${home}/repo\nrepo1-bundle=y\nlog-level-file=off\nlock-path=${home}/lock\nstart-fast=y\ncompress-level=1
[shop]\npg1-path=${home}/live\npg1-socket-path=${home}\npg1-user=postgres\n`,
  );
  return ['pgbackrest', `--config=${home}/pgbackrest.conf`, '--stanza=shop'];
}

function createShop(server: ArchivingServer, backrest: readonly string[]): void {
  server.run(...backrest, 'stanza-create');
  server.sql('postgres', 'CREATE DATABASE shop STRATEGY file_copy');
  server.sql('shop', 'CREATE TABLE orders AS SELECT 1 AS id');
  server.run(...backrest, '--type=full', 'backup');
}

describe('with the timeline of a test restore', { timeout: 300_000 }, () => {
  const server = new ArchivingServer();
  let beforeDelete = '';
  const at = (name: string): string => server.at(name);

  beforeAll(() => {
    const backrest = configureBackrest(server);
    const copy = `cp %p ${at('wal')}/%f`;
    server.run('mkdir', 'wal');
    server.serve(`${copy} && ${backrest.join(' ')} archive-push %p`, () => {
      createShop(server, backrest);
      server.run('pg_basebackup', '-c', 'fast', '-N', '-D', 'base', '-Ft', '-Z1', '-Xnone');
      server.sql('shop', 'INSERT INTO orders VALUES (2)');
      server.run(...backrest, 'check');
      server.run(...backrest, `--pg1-path=${at('clone')}`, 'restore');
      const archive = `${copy} && ${backrest.join(' ')} --pg1-path=${at('clone')} archive-push %p`;
      appendFileSync(at('clone/postgresql.auto.conf'), `port=5499\narchive_command='${archive}'\n`);
      server.run('pg_ctl', '-D', 'clone', '-w', '-t', '300', '-l', 'clone.log', 'start');
      const ask = (query: string): string => server.run('psql', '-XAtq', '-p', '5499', '-c', query);
      while (ask('SELECT pg_is_in_recovery()') === 't') ask('SELECT pg_sleep(0.1)');
      server.run('pg_ctl', '-D', 'clone', '-w', '-t', '300', '-m', 'fast', 'stop');
      server.mark();
      server.sql('shop', 'INSERT INTO orders VALUES (3), (4)');
      beforeDelete = server.mark();
      server.mark();
      server.sql('shop', 'DELETE FROM orders WHERE id = 1');
    });
  }, 300_000);
  afterAll(() => server.remove());

  it("follows production's timeline in a pgBackRest repository, and names the other", async () => {
    const { proof } = await proveOnce({}, at('repo'));
    expect(proof, proof.summary).toMatchObject({ outcome: 'pass', evidence: { timeline: 1 } });
    expect(proof.summary).toContain('PostgreSQL follows timeline 2 by default');
    expect(rowsOf(proof)).toEqual({ orders: 3 });
  });

  it('compares the data with production as of its last commit', async () => {
    const bench = makeBench();
    onTestFinished(() => bench.remove());
    const periods: unknown[] = [];
    const onOpened = async (content: OpenedContent): Promise<void> => void periods.push(periodOf(content));
    const spec = { ...specFor({ at: at('repo') }, 'pgbackrest'), level: 'restored' } as const;
    const { evidence } = await verifyBackup(spec, { ...bench.context(), onOpened });
    const lastCommit = Date.parse(factsOf(evidence).last_commit_at ?? '');
    expect(periods).toEqual([{ startedMs: lastCommit, endedMs: lastCommit }]);
  });

  it("follows production's timeline from a base backup, also with the printed commands", async () => {
    const target = at('restored');
    const restore = await restoreIn(newBench().cli, at('base'), '--wal', at('wal'), '--to', target);
    expect(restore.outcome, restore.summary).toBe('pass');
    rmSync(target, { recursive: true });
    expect(server.queryPrinted(restore.commands.join('\n'), 'shop', 'SELECT sum(id) FROM orders')).toBe('9');
  });

  it('stops a recovery at the incident start, unless the latest restore point is chosen', async () => {
    const bench = newBench();
    const system = { backups: { database: { at: at('repo') } }, places: { data: { folder: bench.at('pgdata') } } };
    bench.write(system, [{ backup: 'database', on: 'data' }]);
    const stopped = await bench.run('live', '--incident-start', beforeDelete);
    expect(stopped.events('rpo.measured'), stopped.why).toMatchObject([{ newest_at: beforeDelete, achieved_ms: 0 }]);
    expect(stopped.why).toContain('To keep those transactions, select a later restore point.');
    const chosen = await bench.run('live', '--incident-start', beforeDelete, '--restore-point', 'latest');
    expect(Date.parse(chosen.rpo.newest_at ?? ''), chosen.why).toBeGreaterThan(Date.parse(beforeDelete));
  });

  it.each(['base backup', 'repository'])('stops there too if a parameter names the %s', async (what) => {
    const bench = newBench();
    const isMoved = what === 'repository';
    const database = { at: at(isMoved ? 'lost' : 'repo') };
    const system = { backups: { database }, places: { data: { folder: bench.at('pgdata') } } };
    bench.write(system, [{ backup: 'database', on: 'data' }]);
    const label = readdirSync(at('repo/backup/shop')).find((name) => name.endsWith('F'));
    const named = `copy_of_database=${isMoved ? at('repo') : label}`;
    const run = await bench.run('live', '--incident-start', beforeDelete, '--param', named);
    expect(run.events('rpo.measured'), run.why).toMatchObject([{ newest_at: beforeDelete }]);
  });
});

describe('a rehearsal beside a production that keeps archiving', { timeout: 300_000 }, () => {
  const server = new ArchivingServer();
  const Loss = z.tuple([z.object({ newest_at: z.string(), achieved_ms: z.number() })]);

  beforeAll(() => {
    server.run('mkdir', 'wal');
    server.serve(`cp %p ${server.at('wal')}/%f`, () => {
      server.sql('postgres', 'CREATE TABLE orders AS SELECT 1 AS id');
      server.run('pg_basebackup', '-c', 'fast', '-N', '-D', 'base', '-Ft', '-Z1', '-Xnone');
    });
    server.run('pg_ctl', '-D', 'live', '-w', '-l', 'log', 'start');
    server.mark();
    server.run('sh', '-ec', order(2));
  }, 300_000);
  afterAll(() => {
    server.run('pg_ctl', '-D', 'live', '-m', 'immediate', 'stop');
    server.remove();
  });

  /** Returns a script that adds an order and waits until it is archived. The commit is the last timestamp. */
  function order(id: number): string {
    const psql = `psql -XAtq -h ${server.home} -U postgres`;
    return `${psql} -c 'INSERT INTO orders VALUES (${id})'; name=$(${psql} -c 'SELECT pg_walfile_name(pg_switch_wal())')
      until [ -e ${server.at('live')}/pg_wal/archive_status/$name.done ]; do sleep 0.1; done`;
  }

  it('keeps the last transaction when it stops at the end of the archive', async () => {
    const source = [server.at('base'), '--wal', server.at('wal')];
    const { proof: whole } = await proveOnce({}, ...source);
    const { proof } = await proveOnce({}, ...source, '--time', factsOf(whole.evidence).recovered_to ?? '');
    expect(rowsOf(proof), proof.summary).toEqual({ orders: 2 });
  });

  it('replays nothing from after its start, and reports the lag as the data loss', async () => {
    const bench = newBench();
    const database = { at: server.at('base'), wal: server.at('wal') };
    // The restore test gives production time to archive beyond the start.
    bench.write({ backups: { database }, places: { data: { folder: bench.at('pgdata') } } }, [
      { id: 'test', kind: 'check', budget: '5m', check: 'backup-database' },
      { backup: 'database', on: 'data' },
    ]);
    server.run('sh', '-c', `touch writing; while [ -e writing ]; do ${order(3)}; sleep 1; done >/dev/null 2>&1 &`);
    const run = await bench.run('rehearsal').finally(() => rmSync(server.at('writing')));
    const [loss] = Loss.parse(run.events('rpo.measured'));
    expect(loss.achieved_ms, run.why).toBeGreaterThan(0);
    const started = z.string().parse(run.steps[0]?.['started_at']);
    expect(Date.parse(loss.newest_at)).toBeLessThanOrEqual(Date.parse(started));
  });
});
