// @needs conda, postgres
/** Tests and restores the incremental base backups of PostgreSQL 18, plain and as tar archives. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { DAY_MS, iso } from '../../electron/contract/wording.ts';
import { listKitBackups } from '../../electron/engine/runbooks/kit/kit-contents.ts';
import { ArchivingServer } from '../support/archiving-server.ts';
import { commandFolder } from '../support/command-folder.ts';
import { DOWNLOAD_MS, installPrograms, programFolder } from '../support/conda-programs.ts';
import { linkSystem, runWell } from '../support/planned-company.ts';
import { proveIn, proveOnce, rowsOf } from '../support/prove.ts';
import { restoreIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { freshLaptop, pack } from '../support/second-laptop.ts';
import { SAMPLE_KEY } from '../support/snapshots.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';

useCheapScryptStandIn();

const POSTGRES = 'postgresql=18';
const daysAgo = (days: number): string => iso(Date.now() - days * DAY_MS).slice(0, 10);
const DAYS = [daysAgo(2), daysAgo(1), daysAgo(0)] as const;
const env = { PATH: '' };
let server: ArchivingServer;
const at = (name: string): string => server.at(name);

/** Each day adds 100 orders, and 100 more follow the last backup. Only the series `tar` has the tablespace. */
beforeAll(async () => {
  env.PATH = await installPrograms(POSTGRES);
  server = new ArchivingServer(programFolder(POSTGRES));
  const sql = (...texts: string[]): string => server.sql('postgres', ...texts);
  const addOrders = (): string => sql('INSERT INTO orders SELECT generate_series(1, 100)');
  const backUp = (series: string, ...options: string[]): void => {
    for (const [index, day] of DAYS.entries()) {
      addOrders();
      const parent = index === 0 ? [] : [`--incremental=${series}/${DAYS[index - 1] ?? ''}/backup_manifest`];
      server.run('pg_basebackup', '-c', 'fast', '-N', '-D', `${series}/${day}`, ...options, ...parent);
    }
  };
  server.run('mkdir', 'wal', 'annex');
  server.serve(`cp %p ${at('wal')}/%f`, () => {
    sql('ALTER SYSTEM SET summarize_wal = on', 'SELECT pg_reload_conf()', 'CREATE TABLE orders (id int)');
    backUp('plain');
    sql(`CREATE TABLESPACE annex LOCATION '${at('annex')}'`, 'ALTER TABLE orders SET TABLESPACE annex');
    sql('CREATE UNLOGGED TABLE sessions AS SELECT 1 AS id');
    backUp('tar', '-Ft', '-Z1');
    addOrders();
  });
}, DOWNLOAD_MS);
afterAll(() => server.remove());

/** The copy uses hard links, so replace a file instead of modifying it in place. */
function copySeries(name: string): string {
  execFileSync('cp', ['-al', at('plain'), at(name)]);
  return at(name);
}

it('restores the latest increment with its predecessors, also with the printed commands', async () => {
  const cli = commandFolder(env);
  onTestFinished(cli.remove);
  const target = at('restored');
  const restore = await restoreIn(cli, at('plain'), '--to', target);
  expect(restore, restore.summary).toMatchObject({ outcome: 'pass', copy: { name: DAYS[2] } });
  rmSync(target, { recursive: true });
  expect(server.queryPrinted(restore.commands.join('\n'), 'postgres', 'SELECT count(*) FROM orders')).toBe('300');
}, 300_000);

it('is copied into a kit with its predecessors', async () => {
  const first = freshLaptop(env);
  const second = freshLaptop(env);
  const kit = join(second.folder, 'kit');
  const key = second.write('key', SAMPLE_KEY);
  const steps = [{ id: 'test', kind: 'check', budget: '1m', check: 'backup-db' }];
  writeSystem(
    join(first.folder, 'shop'),
    { backups: { db: { at: at('tar') } } },
    { whole: runbookText('whole', steps) },
  );
  await linkSystem(first, 'shop');
  await runWell(first, 'credentials', 'set', 'blackstart/snapshot-key', '--value-file', key);
  const { gaps } = await pack(first, kit, '--with-backups');
  expect(gaps.filter(({ kind }) => kind === 'backup')).toEqual([]);
  await runWell(second, 'kit', 'setup', kit, '--trust', join(kit, 'signer.vkey'));
  await runWell(second, 'kit', 'open', '--secret-file', key);
  const { proof } = await proveIn(second, listKitBackups(kit)[0]?.location ?? '');
  expect(rowsOf(proof), proof.summary).toMatchObject({ orders: 600 });
}, 300_000);

it('combines archives with a tablespace, replays the WAL on them, and names the unlogged table', async () => {
  const { proof } = await proveOnce(env, at('tar'), '--wal', at('wal'));
  expect(proof, proof.summary).toMatchObject({
    outcome: 'warn',
    summary: expect.stringMatching(/unlogged.*public\.sessions in postgres/u),
    evidence: { depends_on: DAYS.slice(0, 2).map((day) => at(`tar/${day}`)) },
  });
  expect(rowsOf(proof)).toEqual({ orders: 700, sessions: 0 });
}, 300_000);

it.each([0, 1] as const)('fails without backup %i of the chain', async (index) => {
  const day = DAYS[index];
  const series = copySeries(`without-${day}`);
  rmSync(join(series, day), { recursive: true });
  const { proof } = await proveOnce(env, series);
  expect(proof).toMatchObject({ outcome: 'fail', summary: expect.stringContaining('which is missing') });
});

it('fails if the full backup is corrupt, and names it', async () => {
  const file = join(copySeries('corrupt'), DAYS[0], 'base/1/1259');
  const bytes = readFileSync(file).fill(0xff, 8000, 8010);
  rmSync(file);
  writeFileSync(file, bytes);
  const { proof } = await proveOnce(env, at('corrupt'));
  expect(proof).toMatchObject({ outcome: 'fail', summary: expect.stringContaining(`depends on ${DAYS[0]}`) });
});

it("combines the increments in a stand-in for Barman's catalogue", async () => {
  const idOf = (day = ''): string => `${day.replaceAll('-', '')}T000000`;
  server.run('mkdir', '-p', ...DAYS.map((day) => `barman/base/${idOf(day)}`));
  server.run('cp', '-al', 'wal', 'barman/wals');
  let first = '';
  for (const [index, day] of DAYS.entries()) {
    const folder = at(`barman/base/${idOf(day)}`);
    server.run('cp', '-al', `plain/${day}`, `${folder}/data`);
    first = /\(file (\w+)\)/u.exec(readFileSync(`${folder}/data/backup_label`, 'utf8'))?.[1] ?? '';
    const parent = index === 0 ? 'None' : idOf(DAYS[index - 1]);
    const info = `status=DONE\nend_time=${day} 00:00:00+00:00\nversion=180000\nbegin_wal=${first}\nend_wal=${first}\nparent_backup_id=${parent}\n`;
    writeFileSync(`${folder}/backup.info`, info);
  }
  // The later WAL creates the tablespace.
  for (const name of readdirSync(at('wal'))) if (name.slice(0, 24) > first) rmSync(at(`barman/wals/${name}`));
  const { proof } = await proveOnce(env, at('barman'));
  expect([proof.outcome, rowsOf(proof)], proof.summary).toEqual(['pass', { orders: 300 }]);
  rmSync(at(`barman/base/${idOf(DAYS[0])}`), { recursive: true });
  expect((await proveOnce(env, at('barman'))).proof.summary).toContain(`${idOf(DAYS[0])}, which is missing`);
}, 300_000);
