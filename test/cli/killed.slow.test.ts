/** Tests what happens when the process that the user started receives SIGKILL. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { livingProcesses, readProcess } from '../../electron/engine/base/tool/process-table.ts';
import { BLACKSTART, ROOT, RunAnswer } from '../integration/command-line.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { RestoreBench } from '../support/restore-step.ts';

const STOP_LIMIT = { timeout: 30_000 };
/** The first attempt waits for a child that has left its process group. */
const FIRST = `kind: run
cwd: .
run: [sh, -c, 'test -e pids && exit; setsid sleep 120 & echo $$ $! > new; mv new pids; wait']`;

function isBelow(pid: number, ancestor: number | undefined): boolean {
  const parent = readProcess(pid)?.parent ?? 0;
  return parent !== 0 && (parent === ancestor || isBelow(parent, ancestor));
}

it.each([
  ['the launcher of the package', [BLACKSTART], 'unknown'],
  ['the npm command', [process.execPath, join(ROOT, 'electron/setup/bin.mjs')], 'unknown'],
  ['npm run', ['npm', '--prefix', ROOT, 'run', '-s', 'blackstart', '--'], 'failed'],
])('stops a live run when %s is killed, and resumes it', async (_, [program = '', ...launcherArgs], state) => {
  const cli = commandFolder({ PASS: 'a long passphrase of Kim' });
  onTestFinished(cli.remove);
  const steps = wikiStep('first', FIRST) + wikiStep('second', 'kind: run\ncwd: .\nrun: [touch, second]');
  const runbook = cli.write('wiki.runbook.md', wikiRunbook(steps));
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASS');
  const reasons = ['--acknowledge-unsigned', 'a test', '--proceed-not-ready', 'a test'];
  const args = ['recover', runbook, '--operator', 'Kim', ...reasons, '--data-dir', cli.data];
  const started = spawn(program, [...launcherArgs, ...args], { stdio: 'ignore' });
  await expect.poll(() => existsSync(join(cli.folder, 'pids'))).toBe(true);
  const pids = readFileSync(join(cli.folder, 'pids'), 'utf8').trim().split(' ').map(Number);
  const engine = livingProcesses().filter(({ pid }) => isBelow(pid, started.pid));
  const watched = [...pids, ...(state === 'failed' ? engine.map(({ pid }) => pid) : [])];

  started.kill('SIGKILL');
  await expect.poll(() => livingProcesses().filter(({ pid }) => watched.includes(pid)), STOP_LIMIT).toEqual([]);
  const { run } = RunAnswer.parse((await cli.run('status', 'last', '--json')).json());
  expect(run).toMatchObject({ steps: [{ state }, { state: 'pending' }] });
  expect(existsSync(join(cli.folder, 'second'))).toBe(false);

  expect(await cli.run('resume', 'last', '--retry', '--operator', 'Kim')).toMatchObject({ status: 0 });
  expect(existsSync(join(cli.folder, 'second'))).toBe(true);
});

it.each([
  ['tar', 'new', true],
  ['mv', 'before', false],
])('says whether a restore that is killed in %s has changed the live folder', async (program, into, isUnchanged) => {
  const bench = new RestoreBench();
  const { cli } = bench;
  onTestFinished(cli.remove);
  execFileSync('sh', ['-ec', 'mkdir live bin; echo old >live/page; tar -cf site.tar -C live .'], { cwd: cli.folder });
  const hangingStandIn = `#!/bin/sh
    case "$*" in *.blackstart-${into}*) ;; *) PATH=\${PATH#*:} exec ${program} "$@" ;; esac
    touch ${bench.at('begun')}; while [ -e ${bench.at('begun')} ]; do sleep 0.1; done`;
  writeFileSync(bench.at(`bin/${program}`), hangingStandIn, { mode: 0o755 });
  const system = { backups: { site: { at: bench.at('site.tar') } }, places: { live: { folder: bench.at('live') } } };
  bench.write(system, [{ backup: 'site', on: 'live' }]);
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASS');
  const common = ['--runbooks', bench.runbooks, '--operator', 'Kim'];
  const reasons = ['--acknowledge-unsigned', 'a test', '--proceed-not-ready', 'a test'];
  const args = ['recover', 'whole', ...common, ...reasons, '--answers', bench.at('answers.yaml')];
  const env = { PATH: `${bench.at('bin')}:${process.env['PATH'] ?? ''}` };
  const started = spawn(BLACKSTART, [...args, '--data-dir', cli.data], { env, stdio: 'ignore' });
  await expect.poll(() => existsSync(bench.at('begun'))).toBe(true);
  const children = livingProcesses().filter(({ pid }) => isBelow(pid, started.pid));
  started.kill('SIGKILL');
  await once(started, 'exit');
  await expect.poll(() => livingProcesses().filter(({ pid }) => children.some((one) => one.pid === pid))).toEqual([]);

  const place = { cwd: cli.folder, env: { PATH: process.env['PATH'] ?? '' }, patienceMs: 90_000 };
  const terminal = spawnInTerminal(['resume', 'last', ...common, '--data-dir', cli.data], place);
  await terminal.at('Passphrase for Kim', 'a long passphrase of kim');
  await terminal.at('The step was interrupted at');
  const claim = 'Live data was not modified';
  expect(await terminal.atAny([claim, 'may be incomplete'])).toBe(isUnchanged ? claim : 'may be incomplete');
});

it.each([['status'], ['prove', '--list']])('removes the data of a killed process in %s', async (...command) => {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  // No running process has this start time.
  const left = join(cli.data, 'scratch', `bs-pg-${process.pid}-1-abcdef`);
  mkdirSync(left, { recursive: true });
  writeFileSync(join(left, 'rows'), 'decrypted');
  await cli.run(...command);
  expect(readdirSync(join(cli.data, 'scratch'))).toEqual([]);
});
