/** Runs the demo and the practice run, in a terminal and unattended. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { RunAnswer } from '../integration/command-line.ts';
import { spawnInTerminal, type TerminalDriver } from '../support/at-terminal.ts';
import { commandFolder, errorOf, type CommandFolder } from '../support/command-folder.ts';
import { isLongRun } from '../support/property-seed.ts';
import { useCheapCommitmentsStandIn, useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();
useCheapCommitmentsStandIn();

function newFolder(): CommandFolder {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  return cli;
}

function inTerminal(cli: CommandFolder, ...args: string[]): TerminalDriver {
  return spawnInTerminal([...args, '--data-dir', cli.data], {
    env: { PATH: process.env['PATH'] ?? '' },
    cwd: cli.folder,
    patienceMs: 90_000,
  });
}

it('rejects --by-hand without a terminal', async () => {
  expect(errorOf(await newFolder().run('exercises', 'first', '--by-hand', '--json'))).toMatchObject({ code: 'usage' });
});

it('prepares the sample data once, and again with --fresh', { timeout: 120_000 }, async () => {
  const cli = newFolder();
  const prepare = async (...args: string[]) => (await cli.run('demo', 'prepare', '--json', ...args)).json();
  expect([await prepare(), await prepare(), await prepare('--fresh')]).toMatchObject([
    { made: true },
    { made: false },
    { made: true },
  ]);
});

it('tells the story of the shop in a terminal, and again in the same data folder', { timeout: 240_000 }, async () => {
  const cli = newFolder();
  const demo = inTerminal(cli, 'demo');
  for (const prompt of ['Place an order (', 'Back up and compare (', 'to the backup job (', 'Destroy the server ('])
    await demo.at(prompt, '');
  await demo.at('Type the number of a sheet', '3');
  await demo.at('Type the number of a sheet', '');
  const { status, shown } = await demo.end();
  expect(status, shown).toBe(0);
  expect(shown).toMatch(
    /(receipt \w{6})\s+\| Order 12[^]*receipts[^]*Missing[^]*Nothing answers[^]*Your order[^\n]*\1/u,
  );
  const again = await cli.run('demo', '--json');
  expect(again.status, again.stderr).toBe(0);
  expect(RunAnswer.parse(again.json()).run.state).toBe('succeeded');
  expect(again.stderr).toMatch(/lacks a folder[^]*Key shares, 2 of 3 +Verified/u);
});

it('shows the card of the practice run in a terminal, and creates nothing if cancelled', async () => {
  const cli = newFolder();
  const demo = inTerminal(cli, 'exercises', 'first');
  await demo.at('One step fails on purpose');
  await demo.at('Press Enter to start the demo', '\u0003');
  expect((await demo.end()).status).toBe(5);
  expect(existsSync(join(cli.data, 'first-drill'))).toBe(false);
});

it('has one step that fails and is fixed by changing a parameter', { timeout: 240_000 }, async () => {
  const demo = inTerminal(newFolder(), 'exercises', 'first');
  await demo.at('Press Enter to start the demo', '');
  await demo.at('Type yes to confirm', 'yes');
  await demo.at('Person contacted', 'Support desk');
  await demo.at('to start stage 2', '');
  await demo.at('old-disk/shop.tar.age does not exist');
  await demo.at('Select an action', '?');
  await demo.at('skip the step');
  await demo.at('Select an action', 'v');
  await demo.at('Parameter to change', 'backup_folder');
  await demo.at('New value for backup_folder', 'backup');
  await demo.at('Reason', 'The backups were moved');
  await demo.at('Approved by', '');
  await demo.at('Passphrase for Demo Approver', 'demo1234');
  await demo.at('Person contacted', 'Support desk');
  const { status, shown } = await demo.end();
  expect(status, shown).toBe(0);
  expect(shown).toMatch(/10 min: met[^]*Report: \S+first-drill-report\.html[^]*system add/u);
  expect(shown).not.toMatch(/--key-file/u);
});

it.runIf(isLongRun)(
  'says that its answers are scripted, and shows commands with --verbose',
  { timeout: 240_000 },
  async () => {
    const { status, stderr } = await newFolder().run('exercises', 'first', '--verbose');
    expect(status, stderr).toBe(0);
    expect(stderr).toMatch(/answers are scripted[^]*✓ The backup is intact[^]*--key-file[^]*12 orders/u);
  },
);

it.runIf(isLongRun)('names a command that works after it has stopped', { timeout: 600_000 }, async () => {
  const cli = newFolder();
  await cli.run('demo', 'prepare');
  rmSync(join(cli.data, 'first-drill', 'demo-shop', 'backup'), { recursive: true });
  const stopped = await cli.run('exercises', 'first');
  expect(stopped).toMatchObject({ status: 1, stderr: expect.stringContaining('exercises first --fresh') });
  expect(stopped.stderr).not.toMatch(/ resume |answers\.yaml/u);
  const again = await cli.run('exercises', 'first', '--fresh');
  expect(again.status, again.stderr).toBe(0);
});
