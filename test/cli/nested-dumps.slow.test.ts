/** Tests which of the dumps inside an archive is restored, and that the data loss is measured from that one. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import Database from 'better-sqlite3';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import { Report } from '../../electron/contract/report.ts';
import { DAY_MS, HOUR_MS, iso } from '../../electron/contract/wording.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const NOW = Math.floor(Date.now() / 1000) * 1000;
const RECENT = NOW - 3 * HOUR_MS;
const OLD = NOW - 5 * DAY_MS;
const ANY_VERSION = 'backups/herd-*-*.sqlite';

let bench: RestoreBench;

beforeEach(() => {
  bench = new RestoreBench();
  mkdirSync(bench.at('site/backups'), { recursive: true });
  writeFileSync(bench.at('site/goat.txt'), 'Clover');
});
afterEach(() => bench.cli.remove());

function saveDatabase(name: string, madeMs: number, rows: number): string {
  const path = bench.at(`site/${name}`);
  const database = new Database(path);
  database.exec(`CREATE TABLE goats (name); ${"INSERT INTO goats VALUES ('Clover');".repeat(rows)}`).close();
  utimesSync(path, madeMs / 1000, madeMs / 1000);
  return path;
}

const dump = (version: string, madeMs: number, rows: number): string =>
  saveDatabase(`backups/herd-${version}-${madeMs / 1000}.sqlite`, madeMs, rows);

function archive(step: { only?: string; on?: string }, rpo = '24h', demands = {}): void {
  execFileSync('tar', ['-cf', bench.at('site.tar'), '-C', bench.at('site'), '.']);
  const places = { db: { sqlite: bench.at('restored.db') }, files: { folder: bench.at('restored') } };
  const backups = { site: { at: bench.at('site.tar'), ...demands } };
  bench.write({ targets: { rto: '1h', rpo }, backups, places }, [{ backup: 'site', on: 'db', ...step }]);
}

async function restore(): Promise<{ rows: unknown; dataAt: string | null }> {
  const run = await bench.run('live');
  expect(run.steps[0]?.state, run.why).toBe('succeeded');
  const database = new Database(bench.at('restored.db'));
  const rows = database.prepare('SELECT count(*) FROM goats').pluck().get();
  database.close();
  return { rows, dataAt: run.rpo.newest_at };
}

async function lostHours(): Promise<number> {
  const said = await bench.cli.run('status', '--runbooks', bench.runbooks, '--json');
  const { systems } = z.object({ systems: z.tuple([z.object({ lost_s: z.number() })]) }).parse(said.json());
  return Math.round(systems[0].lost_s / 3600);
}

it('restores the latest dump across versions, and measures the data loss from it', async () => {
  truncateSync(dump('v3.9.0', OLD - DAY_MS, 1), 5000);
  dump('v3.9.0', OLD, 2);
  dump('v3.10.0', RECENT, 3);
  archive({ only: ANY_VERSION });
  expect((await bench.check('backup-site'))?.outcome).toBe('warn');
  expect(await lostHours()).toBe(3);
  expect(await restore()).toEqual({ rows: 3, dataAt: iso(RECENT) });
  await bench.cli.run('report', 'last', '--format', 'json', '-o', bench.at('report.json'));
  const { outage } = Report.parse(JSON.parse(readFileSync(bench.at('report.json'), 'utf8')));
  expect(outage?.systems).toMatchObject([{ newest_at: iso(RECENT), is_by_copy: true }]);
});

it('fails an undated backup in a backup folder once its job has stopped', async () => {
  saveDatabase('backups/herd.sqlite', OLD, 2);
  archive({ only: 'backups/herd.sqlite' });
  expect((await bench.check('backup-site'))?.outcome).toBe('fail');
});

it.each([
  { fault: 'an old dump', madeMs: OLD, only: ANY_VERSION, aheadMs: 2 * HOUR_MS },
  { fault: 'a missing dump', madeMs: RECENT, only: 'backups/flock-*.sqlite', aheadMs: 3 * DAY_MS },
])('does not excuse $fault with a wrong clock', async ({ madeMs, only, aheadMs }) => {
  dump('v3.9.0', madeMs, 2);
  archive({ only }, '24h', { holds: [only] });
  await bench.check('backup-site');
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + aheadMs, shouldAdvanceTime: true });
  onTestFinished(() => void vi.useRealTimers());
  expect((await bench.check('backup-site'))?.outcome).toBe('fail');
});

it('does not pass a runbook that pins an earlier version', async () => {
  dump('v3.9.0', OLD, 2);
  dump('v3.10.0', RECENT, 3);
  const only = 'backups/herd-v3.9.0-*.sqlite';
  const summary = expect.stringContaining('the later backups/herd-v3.10.0');
  archive({ only }, '8d');
  expect(await bench.check('backup-site')).toMatchObject({ outcome: 'warn', summary });
  archive({ only });
  expect(await bench.check('backup-site')).toMatchObject({ outcome: 'fail', summary });
  expect(await lostHours()).toBe(120);
  expect(await restore()).toEqual({ rows: 2, dataAt: iso(OLD) });
});

it('counts the age of a dump only if a step loads it, and never that of an idle database', async () => {
  dump('v3.9.0', OLD, 2);
  archive({});
  expect((await bench.check('backup-site'))?.outcome).toBe('fail');
  saveDatabase('live.sqlite', OLD, 2);
  for (const step of [{ on: 'files', only: '.' }, { only: 'live.sqlite' }]) {
    archive(step);
    expect((await bench.check('backup-site'))?.outcome).toBe('pass');
  }
});

it('does not fall back to an older dump if the latest is corrupt', async () => {
  dump('v3.9.0', RECENT - HOUR_MS, 2);
  truncateSync(dump('v3.10.0', RECENT, 3), 5000);
  archive({ only: ANY_VERSION });
  expect((await bench.check('backup-site'))?.outcome).toBe('fail');
  expect((await bench.run('live')).steps[0]?.state).toBe('failed');
});

it('restores files from the latest of several nested archives', async () => {
  for (const madeMs of [OLD, RECENT]) {
    writeFileSync(bench.at('made.txt'), iso(madeMs));
    execFileSync('tar', ['-cf', `site/backups/barn-${madeMs / 1000}.tar`, 'made.txt'], { cwd: bench.cli.folder });
  }
  archive({ on: 'files', only: 'backups/barn-*.tar/.' });
  await bench.check('backup-site');
  expect(await lostHours()).toBe(3);
  const run = await bench.run('live');
  expect(run.rpo.newest_at, run.why).toBe(iso(RECENT));
  expect(readFileSync(bench.at('restored/made.txt'), 'utf8')).toBe(iso(RECENT));
});
