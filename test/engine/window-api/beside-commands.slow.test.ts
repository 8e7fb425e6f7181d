// @needs postgres
/** Runs the window's engine and real CLI commands concurrently on one data folder. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import type { MethodName, MethodParams, MethodResult } from '../../../electron/contract/methods.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { findInstallation } from '../../../electron/engine/base/tool/installation.ts';
import { openConsoleEngine, type ConsoleEngine } from '../../../electron/engine/window-api/page-engine.ts';
import { BLACKSTART } from '../../integration/command-line.ts';
import { callEngine } from '../../support/call-engine.ts';
import { commandFolder, errorOf, wikiRunbook, wikiStep, type CommandFolder } from '../../support/command-folder.ts';
import { useCheapCommitmentsStandIn, useCheapScryptStandIn } from '../../support/scrypt.ts';

useCheapScryptStandIn();
useCheapCommitmentsStandIn();

const WORDS = 'three wet gulls on a post';
let cli: CommandFolder;
let engine: ConsoleEngine;
let news: string[];

function openWindow(): void {
  const { node, launcher, runbooks } = findInstallation(process.execPath);
  engine = openConsoleEngine({
    dataDir: cli.data,
    clock: systemClock(),
    nodePath: node,
    launcher,
    env: { PATH: process.env['PATH'], BLACKSTART_CREDENTIALS: 'vault' },
    runbookDirs: [runbooks],
  });
  news = [];
  engine.subscribe(({ event }) => news.push(event));
}
beforeEach(() => {
  cli = commandFolder({ WORDS, OTHER: 'four dry gulls on a rope', BLACKSTART_CREDENTIALS: 'vault' });
  openWindow();
});
afterEach(async () => {
  await engine.close();
  cli.remove();
});

const call = <M extends MethodName>(method: M, params: MethodParams<M>): Promise<MethodResult<M>> =>
  callEngine(engine, method, params);
async function good(...argv: string[]): Promise<void> {
  const { status, stdout, stderr } = await cli.start(...argv);
  expect(status, `${argv.join(' ')}\n${stdout}${stderr}`).toBe(0);
}
async function keepBackup(...options: string[]): Promise<void> {
  const database = new DatabaseSync(join(cli.folder, 'till.db'));
  database.exec("CREATE TABLE sales (what); INSERT INTO sales VALUES ('ticket')");
  database.close();
  await good('prove', 'till.db', '--save', '--name', 'till', ...options);
}
const waitsForPerson = (): string =>
  cli.write('wiki.runbook.md', wikiRunbook(wikiStep('look', 'kind: manual\nconfirm: The wiki is back.')));
/** Starts a command that keeps running until the test ends. */
function startInTerminal(...argv: string[]) {
  const child = spawn(BLACKSTART, [...argv, '--data-dir', cli.data], { stdio: 'ignore' });
  const ended = once(child, 'exit');
  onTestFinished(() => void child.kill());
  return { pid: child.pid ?? 0, stop: (signal: NodeJS.Signals) => (child.kill(signal), ended) };
}

it('allows commands and the nightly run, and shows their results', async () => {
  await good('people', 'enroll', 'Mara Lind', '--role', 'operator', '--passphrase-env', 'WORDS');
  await keepBackup();
  await good('prove', '--all');
  await expect.poll(() => news).toContain('folder.changed');
  expect((await call('people.list', {})).people).toMatchObject([{ name: 'Mara Lind' }]);
  expect((await call('readiness.view', { id: 'till-restore' })).state).toBe('READY');
  expect((await call('run.list', {})).runs).toMatchObject([{ state: 'succeeded' }]);
  await expect(call('people.enroll', { name: 'Mara Lind', roles: [], passphrase: WORDS })).rejects.toMatchObject({
    code: 'refused',
  });
  await call('record.checkpoint', {});
  expect(await call('record.verify', {})).toMatchObject({ ok: true });
});

it('blocks commands only while the window has a run in progress', async () => {
  await keepBackup('--no-rehearse');
  const { run } = await call('run.start', { id: waitsForPerson(), mode: 'rehearsal', params: {} });
  const refused = await cli.start('service-status', 'mark', 'dns', '--by', 'Mara Lind', '--json');
  expect(errorOf(refused)).toMatchObject({ code: 'locked', hint: expect.stringContaining('run is in progress') });
  expect((await cli.start('prove', '--all')).status).toBe(6);
  await call('run.command', { run, command: { do: 'abort', reason: 'It was only a try' } });
  await expect.poll(async () => (await cli.start('prove', '--all')).status).toBe(0);
});

it('starts a run while a terminal tests a backup', async () => {
  const dump = 'CREATE TABLE public.pages (id integer);\nSELECT pg_catalog.pg_sleep(200);';
  const slow = cli.write(
    'slow.sql',
    `--\n-- PostgreSQL database dump\n--\n\n${dump}\n\n--\n-- PostgreSQL database dump complete\n--\n`,
  );
  const night = startInTerminal('prove', slow);
  // The folder already changes when the command opens it. The server's socket shows that the test has started.
  await expect.poll(() => globSync(`/tmp/bs-*-${night.pid}-*/s/.s.*`)).not.toEqual([]);
  await expect.poll(() => news).toContain('folder.changed');
  const { run } = await call('run.start', { id: waitsForPerson(), mode: 'rehearsal', params: {} });
  expect((await call('prove.list', {})).proofs).toEqual([]);
  await call('run.command', { run, command: { do: 'note', step: null, text: 'Beside the night' } });
  await night.stop('SIGTERM');
  expect((await call('prove.list', {})).proofs).toMatchObject([{ outcome: 'unknown' }]);
  expect(await call('record.verify', {})).toMatchObject({ ok: true });
});

it("follows a terminal's run read-only, and can resume it if the terminal is killed", async () => {
  const begun = join(cli.folder, 'begun');
  const done = join(cli.folder, 'never');
  const wait = `kind: run\nrun: [sh, -c, "touch ${begun}; while [ -e ${begun} ] && [ ! -e ${done} ]; do sleep 1; done"]`;
  const terminal = startInTerminal('rehearse', cli.write('wiki.runbook.md', wikiRunbook(wikiStep('wait', wait))));
  await expect.poll(() => existsSync(begun)).toBe(true);
  const [{ id: run } = { id: '' }] = (await call('run.list', {})).runs;
  expect(await call('run.view', { run })).toMatchObject({ state: 'running', in_terminal: true });
  await expect(call('run.resume', { run })).rejects.toMatchObject({ code: 'locked' });
  await expect.poll(() => news).toContain('folder.changed');
  news.length = 0;
  await terminal.stop('SIGKILL');
  await expect.poll(() => news).toContain('folder.changed');
  expect(await call('run.view', { run })).toMatchObject({ state: 'interrupted', resumable: true });
  await call('run.resume', { run });
});

it('lets a terminal do the demo that it has prepared', async () => {
  await call('run.prepare', { id: 'first-drill', mode: 'rehearsal', params: {} });
  await good('exercises', 'first');
  expect((await call('run.list', {})).runs).toMatchObject([{ state: 'succeeded' }]);
});

it('learns that the key was protected, and signs what a command left unsigned', async () => {
  await good('audit-log', 'protect-key', '--new-passphrase-env', 'WORDS', '--by', 'Mara Lind');
  expect(await call('device.view', {})).toMatchObject({ guards: ['passphrase'], locked: null });
  const passes = cli.write('wiki.runbook.md', wikiRunbook(wikiStep('say', 'kind: run\nrun: [echo, back]')));
  await good('rehearse', passes);
  const [{ id: run } = { id: '' }] = (await call('run.list', {})).runs;
  expect((await call('report.html', { run })).html).toContain('The key was locked from');
  expect(await call('record.verify', {})).toMatchObject({ ok: true });
});

it('asks for the passphrase of the credential file again when a command has changed it', async () => {
  await call('credentials.unlock', { passphrase: Buffer.from(WORDS) });
  const set = () => call('credentials.set', { name: 'till/code', value: Buffer.from('lantern-4711'), by: 'Mara Lind' });
  await set();
  await good('credentials', 'passphrase', '--vault-passphrase-env', 'WORDS', '--new-passphrase-env', 'OTHER');
  await expect(set()).rejects.toMatchObject({ code: 'waiting' });
  expect((await call('credentials.view', {})).vault.state).toBe('locked');
});
