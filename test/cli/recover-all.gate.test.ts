/** Recovers three systems with one command. Shop and Wiki need Login, and Blog needs Shop. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { IncidentView } from '../../electron/contract/incident-view.ts';
import { POINT_STATUS_LABELS } from '../../electron/contract/restore-timeline.ts';
import { RunDocument } from '../../electron/contract/run.ts';
import { createCompany, KIM } from '../engine/features/start-incident/company.ts';
import type { CommandResult } from '../integration/command-line.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { addSmallSystem } from '../support/small-systems.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { openFolder } from '../support/till.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const PASSPHRASE = 'a long passphrase of Kim';
const DEPENDS_ON = { blog: ['shop'], login: [], shop: ['login'], wiki: ['login'] };
const START = ['--operator', 'Kim', '--incident-start', '10 min ago'];
const REASONS = ['--acknowledge-unsigned', 'A test', '--proceed-not-ready', 'A test'];

/** Shop fails until the file `fixed` exists, and Wiki ends with a manual step. */
async function prepareCompany() {
  const cli = commandFolder({ PASSPHRASE });
  onTestFinished(() => cli.remove());
  const log = join(cli.folder, 'order.txt');
  for (const [system, depends_on] of Object.entries(DEPENDS_ON)) {
    const guard = system === 'shop' ? `test -e ${cli.folder}/"$1" && ` : '';
    const steps = [
      { id: 'start', kind: 'run', run: ['sh', '-c', `${guard}echo ${system} >> ${log}`, 'sh', '{{marker}}'] },
      ...(system === 'wiki' ? [{ id: 'look', kind: 'manual', confirm: 'The first page opens' }] : []),
    ];
    const id = `${system}-restore`;
    const params = { marker: { type: 'string', default: 'fixed' } };
    const runbooks = { [id]: runbookText(id, steps, { system, pace: 'lines', params }) };
    const folder = writeSystem(join(cli.folder, system, 'files'), { system, title: system, depends_on }, runbooks);
    expect((await cli.run('runbook', 'add', folder, '--link', '--by', 'Kim')).status).toBe(0);
  }
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSPHRASE');
  return { cli, order: (): string[] => (existsSync(log) ? readFileSync(log, 'utf8').trim().split('\n') : []) };
}

function statesOf({ stdout, stderr }: CommandResult): Record<string, string> {
  expect(stdout, stderr).not.toBe('');
  const { members } = z.object({ incident: IncidentView }).parse(JSON.parse(stdout)).incident;
  return Object.fromEntries(members.map(({ system, state }) => [system, state]));
}

it('blocks only the dependents of a failure, and resumes all systems with one command', async () => {
  const { cli, order } = await prepareCompany();
  const first = await cli.run('recover', '--all', ...START, ...REASONS, '--json');
  expect(statesOf(first)).toEqual({ login: 'recovered', shop: 'open', wiki: 'open', blog: 'blocked' });
  expect([first.status, order()]).toEqual([1, ['login', 'wiki']]);
  expect(first.stderr).toMatch(/systems:\n[^]* {2}wiki:\n {4}confirmations:/u);
  expect(first.stderr).toMatch(/resume \S+ --answers answers.yaml/u);

  cli.write('fixed', '');
  appendFileSync(join(cli.folder, 'wiki/files/wiki-restore.runbook.md'), '\nA remark.\n');
  const answers = cli.write('answers.yaml', 'systems: { wiki: { confirmations: { look: {} } } }');
  const second = await cli.run('resume', 'last', '--retry', '--answers', answers, '--json');
  expect(new Set(Object.values(statesOf(second)))).toEqual(new Set(['recovered']));
  expect([second.status, order()]).toEqual([0, ['login', 'wiki', 'shop', 'blog']]);
  expect(second.stderr).toMatch(/The runbook wiki-restore was edited[^]*Continuing with the old version/u);
});

it('changes a parameter of a failed run without a terminal', async () => {
  const { cli, order } = await prepareCompany();
  await cli.run('recover', 'shop', ...START, ...REASONS, '--json');
  const resume = (param: string) => cli.run('resume', 'last', '--retry', '--param', param, '--json');
  expect(errorOf(await resume('market=shop')).hint).toContain('marker');
  await resume('marker=absent');
  expect((await resume('marker=absent')).json()).not.toHaveProperty('error');
  expect([(await resume('marker=shop')).status, order()]).toEqual([0, ['shop']]);
});

it('changes several parameters before any step starts, and starts none if one is invalid', async () => {
  const cli = commandFolder({ PASSPHRASE });
  onTestFinished(() => cli.remove());
  for (const day of [1, 2]) {
    cli.write('day.txt', `day ${day}`);
    execFileSync('tar', ['-cf', `files-2026-03-0${day}.tar`, 'day.txt'], { cwd: cli.folder });
  }
  const system = {
    backups: { files: { at: join(cli.folder, 'files-*.tar') } },
    places: { live: { folder: join(cli.folder, 'old') } },
  };
  const book = runbookText('book', [{ id: 'restore', kind: 'restore', backup: 'files', on: 'live' }]);
  await cli.run('runbook', 'add', writeSystem(join(cli.folder, 'shop'), system, { book }), '--link', '--by', 'Kim');
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSPHRASE');
  // The step waits for its start, so an unattended resume starts it at once.
  const folder = openFolder(cli);
  const reasons = { acknowledge_unsigned: 'A test', proceed_not_ready: 'A test' };
  await folder.runs.start({ id: 'book', mode: 'live', params: {}, operator: 'kim', ...reasons }, 'step');
  await folder.close();

  const resume = (...pairs: string[]) =>
    cli.run('resume', 'last', '--json', ...pairs.flatMap((pair) => ['--param', pair]));
  expect(errorOf(await resume(`live_path=${cli.folder}/wrong`, 'market=shop')).code).toBe('usage');
  expect(existsSync(join(cli.folder, 'wrong'))).toBe(false);
  const resumed = await resume(`live_path=${cli.folder}/new`, 'copy_of_files=files-2026-03-01.tar');
  expect(resumed.status, resumed.stdout).toBe(0);
  expect(readFileSync(join(cli.folder, 'new/day.txt'), 'utf8')).toBe('day 1');
  expect(existsSync(join(cli.folder, 'old'))).toBe(false);
});

it('keeps the restore point and the incident for another attempt, and then starts what waited', async () => {
  const { cli, order } = await prepareCompany();
  const point = '2026-01-01T00:00:30.000Z';
  await cli.run('recover', 'shop', 'blog', '--restore-point', point, '--attack', ...START, ...REASONS, '--json');
  const twice = await cli.run('recover', 'shop', ...START, ...REASONS, '--json');
  expect(errorOf(twice).message).toContain('already has an open run');

  await cli.run('abort', 'last', '--reason', 'A test', '--by', 'Kim');
  cli.write('fixed', '');
  const again = await cli.run('recover', 'shop', ...START, ...REASONS, '--json');
  expect([again.status, order()], again.stderr).toEqual([0, ['shop', 'blog']]);
  expect(again.json()).toMatchObject({ incident: { restore_point: point, is_attack: true } });
});

it('keeps a new server for another attempt and for its other systems, unless told otherwise', async () => {
  const cli = commandFolder({ PASSPHRASE });
  onTestFinished(() => cli.remove());
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSPHRASE');
  for (const system of ['shop', 'wiki']) await addSmallSystem(cli, system);
  // An unattended start would close an incident of its own when its run is aborted.
  await cli.run(
    'incident',
    'open',
    'Down',
    '--mode',
    'live',
    '--runbook',
    'shop',
    '--runbook',
    'wiki',
    '--incident-start',
    'now',
    '--by',
    'Kim',
  );
  const hostOf = async (...args: string[]): Promise<string | undefined> => {
    const result = await cli.run('recover', ...args, '--operator', 'Kim', ...REASONS, '--json');
    await cli.run('abort', 'last', '--reason', 'A test', '--by', 'Kim');
    expect(result.json(), result.stderr).toHaveProperty('run');
    const { id } = z.object({ run: RunDocument }).parse(result.json()).run;
    const folder = openFolder(cli);
    const { site } = folder.runs.view(id);
    await folder.close();
    return site?.new;
  };
  expect(await hostOf('shop', '--to', 'srv2.invalid')).toBe('srv2.invalid');
  expect(await hostOf('shop')).toBe('srv2.invalid');
  expect(await hostOf('wiki')).toBe('srv2.invalid');
  expect(await hostOf('wiki', '--to', 'in-place')).toBe('srv1.invalid');
});

it('refuses unclear requests before anything starts', async () => {
  const { cli, order } = await prepareCompany();
  const answers = cli.write('answers.yaml', 'systems: { mail: {} }');
  const requests: [string[], RegExp][] = [
    [[], /No system is named/u],
    [['--all', 'shop'], /--all takes no system names/u],
    [['--all', '--to', 'root@srv2.invalid'], /on 4 hosts or clusters/u],
    [['--all', '--to', 'srv9=root@srv2.invalid'], /No selected system is on srv9/u],
    [['--all', '--param', 'port=1'], /does not name a selected system/u],
    [['--all', '--time', '2026-01-01T00:00Z'], /only for one system/u],
    [['--all', '--answers', answers], /answers for mail/u],
    [['shop', 'shop-restore'], /selected more than once/u],
  ];
  for (const [args, message] of requests) {
    const error = errorOf(await cli.run('recover', ...args, ...START, ...REASONS, '--json'));
    expect(error).toMatchObject({ code: 'usage', message: expect.stringMatching(message) });
  }
  expect(order()).toEqual([]);
});

it('tests a restore point from the timeline at a terminal', async () => {
  const { cli, at, addSystem, open } = createCompany();
  for (const system of ['shop', 'wiki']) addSystem(system);
  await (await open()).close();
  // All backups are from after this incident, so the operator is asked to select one.
  const start = [...START, '--incident-start', '2026-02-01T00:00Z'];
  const args = ['recover', '--all', ...start, '--runbooks', at('books'), '--data-dir', cli.data];
  const terminal = spawnInTerminal(args, {
    env: { PATH: process.env['PATH'] ?? '' },
    cwd: cli.folder,
    patienceMs: 90_000,
  });
  await terminal.at('Passphrase for kim', KIM.passphrase);
  await terminal.at('Was this an attack', 'n');
  await terminal.at('Number or time', 'p2');
  await terminal.at('Number or time (Enter for 1');
  terminal.kill();
  const rows = (await terminal.end()).shown.match(/2026-03-01 02:00:00 UTC {2}.*/gu) ?? [];
  expect(rows.map((row) => row.includes(POINT_STATUS_LABELS.verified))).toEqual([false, true]);
});

it('asks each question once at a terminal, and resumes after a kill', async () => {
  const { cli, order } = await prepareCompany();
  const sit = (...args: string[]) =>
    spawnInTerminal([...args, '--data-dir', cli.data], {
      env: { PATH: process.env['PATH'] ?? '' },
      cwd: cli.folder,
      patienceMs: 90_000,
    });
  cli.write('fixed', '');
  const first = sit('recover', 'wiki', 'login', ...START);
  await first.at('Passphrase for Kim', PASSPHRASE);
  await first.at('Was this an attack', 'n');
  await first.at('Reason for starting anyway', 'Not signed yet');
  await first.at('Reason for starting anyway', 'No checks yet');
  await first.at('Wiki: restore data in place; after Login');
  await first.at('Start the recovery?', '');
  await first.at('── Wiki ──');
  await first.at('The first page opens');
  first.kill();
  await first.end();

  const second = sit('resume', 'last');
  await second.at('Passphrase for Kim', PASSPHRASE);
  await second.at('The first page opens');
  await second.at('Type yes', 'yes');
  // These runbooks name no decisive step, so they count once every step has run as written.
  await second.at('Login and Wiki are recovered');
  await second.at('Is Login working again?', '');
  expect([(await second.end()).status, order()]).toEqual([0, ['login', 'wiki']]);
});
