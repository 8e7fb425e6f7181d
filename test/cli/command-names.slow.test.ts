/** The names of commands: help pages and suggestions. */
import { afterAll, expect, it } from 'vitest';
import { loadProgram } from '../../electron/cli/command-line.ts';
import { listCommands } from '../../electron/cli/command-tree.ts';
import { commandFolder } from '../support/command-folder.ts';

const program = await loadProgram(() => Promise.resolve());
const here = commandFolder();
afterAll(() => here.remove());
const run = (line: string) => here.run(...line.split(' '));

it('the first help page fits 80 by 24, and "help --all" has every other command', async () => {
  const { stdout, status } = await run('--help');
  const lines = stdout.trimEnd().split('\n');
  expect(status).toBe(0);
  expect(lines.length).toBeLessThanOrEqual(24);
  // In a checkout, the last line contains the path of the checkout.
  expect(lines.slice(0, -1).filter((line) => line.length > 80)).toEqual([]);
  expect(stdout.match(/(?<=^ {2})[a-z]+/gmu)?.slice(0, 3)).toEqual(['system', 'recover', 'normal']);
  expect(stdout).toMatch(/ {2}kit .*Options:.*--runbooks/su);
  expect(stdout.split('Options:')[0]).not.toContain('passphrase');
  const all = (await run('help --all')).stdout;
  const listed = listCommands(program)[0]?.commands.map((one) => one.name()) ?? [];
  expect(listed.filter((name) => !all.includes(`\n  ${name} `))).toEqual([]);
  expect(all).toMatch(/\n {2}manual .*--device-passphrase-file.*EXIT STATUS/su);
  expect(all).not.toMatch(/^ {2}(?:run|escrow|vault|drill) /mu);
});

it('a help page lists commands before options, under the current name', async () => {
  const { stdout } = await run('help escrow');
  expect(stdout).toMatch(/^Usage: blackstart keys .*Commands:.*\n {2}mark-away .*Options:.*Global options:/su);
  expect(stdout).toBe((await run('keys --help')).stdout);
});

it.each([
  ['init', /"init"\.\n.* system add --all /u],
  ['list', /"list"\.\n.* system\n$/u],
  ['verify backups', /"verify"\.\n.* prove PATH\n$/u],
  ['prov x', /Did you mean prove\?/u],
  ['run shop --mode live', /"run"\.\n.* recover, .* rehearse, .* tabletop\n$/u],
  ['system refrsh --check', /Did you mean refresh\?/u],
  ['normal relase', /Did you mean release\?/u],
  ['system list shop', /Too many arguments/u],
  ['keys creat', /Did you mean create\?.* keys --help/su],
  ['help discover', /"discover"\.\n.* help --all\n$/u],
  ['keys create --shares 3 --threshold 5', /Invalid threshold: 5 of 3 shares/u],
  ['keys create --people A,B,C --threshold 5', /Invalid threshold: 5 of 3 shares/u],
  ['keys create --shares 5 --threshold 3', /--people/u],
  ['timer set --system cron --at 3am', /^blackstart: "3am" is not a valid time of day/u],
])('"%s" is a usage error that leads to the right command', async (line, expected) => {
  const { status, stderr } = await run(line);
  expect(stderr).toMatch(expected);
  expect(status).toBe(2);
});
