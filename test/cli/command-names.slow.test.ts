/** The names of commands: help pages, former names and suggestions. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { afterAll, expect, it } from 'vitest';
import { CliOption, descendants, wordsOf } from '../../electron/cli/cli-command.ts';
import { loadProgram } from '../../electron/cli/command-line.ts';
import { listCommands } from '../../electron/cli/command-tree.ts';
import { COMPLETIONS } from '../../electron/cli/completions.ts';
import { FORMER_NAMES, REPLACEMENTS } from '../../electron/cli/former-names.ts';
import { ROOT } from '../../scripts/places.mjs';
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

it('every former name belongs to a command or option, and is not offered', () => {
  const applied = descendants(program).flatMap((command) => [
    ...command.aliases().map((alias) => [wordsOf(command).join(' '), alias]),
    ...command.options.flatMap((option) =>
      option instanceof CliOption && option.formerName !== undefined
        ? [[[...wordsOf(command), option.long].join(' '), option.formerName]]
        : [],
    ),
  ]);
  expect(applied.toSorted()).toEqual([...FORMER_NAMES].toSorted());
  expect(COMPLETIONS.bash(program)).not.toMatch(
    /escrow|[ ']vault|hot-wash|outage|--since-when|--dead|blackstart run'/u,
  );
});

it('everything that was replaced still exists, and only its replacement is offered', () => {
  const pathsOf = (command: Command, options = command.options): string[] =>
    ['', ...options.map(({ long }) => ` ${long}`)].map((flag) => wordsOf(command).join(' ') + flag);
  const existing = descendants(program).flatMap((command) => pathsOf(command));
  const offered = listCommands(program).flatMap(({ command, options }) => pathsOf(command, options));
  for (const [path, replacements] of REPLACEMENTS) {
    expect(existing).toContain(path);
    expect(offered).not.toContain(path);
    for (const one of replacements) expect(offered).toContain(/^[a-z]+(?: [a-z]+)?(?: --\S+)?/u.exec(one)?.[0]);
  }
});

it('no hint names a replaced command', () => {
  const paths = [...REPLACEMENTS.keys()];
  const hints = paths.map((path) => `blackstart ${path}\\b`);
  const lists = paths.filter((path) => path.includes(' ')).map((path) => `'${path.replaceAll(' ', "',\\s+'")}'`);
  const pattern = new RegExp([...hints, ...lists].join('|'), 'u');
  // The replaced commands have examples of their own.
  const files = globSync('{electron,renderer/src}/**/*.{ts,tsx,sh}', {
    cwd: ROOT,
    exclude: ['electron/cli/commands/system*'],
  });
  expect(files.length).toBeGreaterThan(1000);
  expect(files.filter((file) => pattern.test(readFileSync(join(ROOT, file), 'utf8')))).toEqual([]);
});

it.each([
  ['finding list', 'action-items list'], // With --json, the released name also lists the examples' items.
  ['system list --json', 'system --json'],
  ['outage show --json', 'service-status show --json'],
  ['scenario list --json', 'tabletop list --json'],
  ['--json escrow kept', '--json keys secret-location'],
  ['prove x y --since-when', 'prove x y --bisect'],
  ['prove x --planted=a.b=c', 'prove x --canary=a.b=c'],
  ['runbook new --from gitea --onto db2', 'runbook new --from gitea --target db2'],
])('"%s" does the same as "%s"', async (former, current) => {
  const then = await run(former);
  const now = await run(current);
  expect([then.status, then.stdout, then.stderr]).toEqual([now.status, now.stdout, now.stderr]);
  expect(now.stderr).not.toMatch(/Unknown (?:command|option)/u);
});

it.each([
  ['init', /"init"\.\n.* system add --all /u],
  ['list', /"list"\.\n.* system\n$/u],
  ['verify backups', /"verify"\.\n.* prove PATH\n$/u],
  ['prov x', /Did you mean prove\?/u],
  ['escro status', /Did you mean keys\?/u],
  ['system refrsh --check', /Did you mean refresh\?/u],
  ['normal relase', /Did you mean release\?/u],
  ['system list shop', /Too many arguments/u],
  ['keys creat', /Did you mean create\?.* keys --help/su],
  ['help discover', /"discover"\.\n.* help --all\n$/u],
  ['prove x --since-whe', /'--since-whe'\.\n/u],
  ['keys create --shares 3 --threshold 5', /Invalid threshold: 5 of 3 shares/u],
  ['keys create --people A,B,C --threshold 5', /Invalid threshold: 5 of 3 shares/u],
  ['keys create --shares 5 --threshold 3', /--people/u],
  ['timer set --system cron --at 3am', /^blackstart: "3am" is not a valid time of day/u],
])('"%s" is a usage error that leads to the right command', async (line, expected) => {
  const { status, stderr } = await run(line);
  expect(stderr).toMatch(expected);
  expect(status).toBe(2);
});
