// @needs shellcheck
/** The script of a kit runs only a program that its signer has signed. `hosts/recovery-script` has a whole recovery. */
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { shellCommand } from '../../electron/contract/quoting.ts';
import { cliCommand } from '../integration/command-line.ts';
import { ENROLL, OPERATOR_ENV, UNLOCK } from '../support/hosts/operator.ts';
import { backUpShop, writeShop } from '../support/packed-shop.ts';
import { linkSystem, runWell } from '../support/planned-company.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { bareLaptop, freshLaptop, pack } from '../support/second-laptop.ts';

useCheapScryptStandIn();

const first = bareLaptop();
const kit = join(first.folder, 'the kit');
const START = ['--operator', 'Kim', '--incident-start', 'now', '--proceed-not-ready', 'A test', ...UNLOCK];

function runScript(folder: string, { home }: { home: string }, ...args: string[]) {
  const env = { ...OPERATOR_ENV, HOME: home, PATH: '/usr/bin:/bin' };
  return spawnSync('bash', ['recover-shop.sh', ...args], { cwd: folder, env, encoding: 'utf8' });
}

function change(path: string, edit: (path: string) => void): void {
  const original = readFileSync(path);
  onTestFinished(() => writeFileSync(path, original));
  edit(path);
}

beforeAll(async () => {
  writeShop(first.folder);
  backUpShop(first.folder, 1);
  await linkSystem(first, 'shop');
  await runWell(first, ...ENROLL);
  await runWell(first, 'kit', 'pack', kit);
});
afterAll(() => first.remove());

it('passes ShellCheck, and keeps its checksum in a later kit', async () => {
  execFileSync('shellcheck', ['--norc', join(kit, 'recover-shop.sh')], { stdio: 'inherit' });
  const later = join(first.folder, 'later');
  await pack(first, later);
  expect(readFileSync(join(later, 'recover-shop.sh'))).toEqual(readFileSync(join(kit, 'recover-shop.sh')));
});

it('runs the program of a kit that was packed from a checkout, and installs nothing', () => {
  const spare = freshLaptop();
  const { status, stdout, stderr } = runScript(kit, spare, '--help');
  expect(status, stderr).toBe(0);
  expect(stdout).toContain('kit recover');
  expect(globSync('.local/{bin,share/applications}', { cwd: spare.home })).toEqual([]);
});

it.each([
  ['MANIFEST', 'The signature of the kit is not valid'],
  ['program/*', 'is corrupt'],
])('runs nothing if %s was changed', (pattern, message) => {
  const [name = ''] = globSync(pattern, { cwd: kit });
  change(join(kit, name), (path) => {
    if (name === 'MANIFEST') writeFileSync(path, readFileSync(path, 'utf8').replace('number 1', 'number 9'));
    else appendFileSync(path, 'x');
  });
  const spare = freshLaptop();
  expect(runScript(kit, spare, '--help')).toMatchObject({ status: 1, stderr: expect.stringContaining(message) });
  expect(globSync('.cache/blackstart-kit/*', { cwd: spare.home })).toEqual([]);
});

it('without a program, says how to get one, and then recovers with the installed one', async () => {
  const bare = join(first.folder, 'bare');
  await pack(first, bare);
  const spare = freshLaptop();
  expect(runScript(bare, spare)).toMatchObject({ status: 1, stderr: expect.stringContaining('Install Blackstart') });

  mkdirSync(join(spare.home, '.local/bin'), { recursive: true });
  const launcher = `#!/bin/sh\nexec ${shellCommand(cliCommand([]))} "$@"\n`;
  writeFileSync(join(spare.home, '.local/bin/blackstart'), launcher, { mode: 0o755 });
  const { status, stdout, stderr } = runScript(bare, spare, ...START);
  expect(status, stdout + stderr).toBe(0);
  expect(readFileSync(join(first.folder, 'live/page.txt'), 'utf8')).toBe('day 1');
});
