/** Runs the demo and the practice run, in a terminal and unattended. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { RunAnswer, toResult } from '../integration/command-line.ts';
import { spawnInTerminal, type TerminalDriver } from '../support/at-terminal.ts';
import { callCommand } from '../support/call-command.ts';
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
  await demo.at('old-disk/SHA256SUMS does not exist');
  await demo.at('Select an action', '?');
  await demo.at('skip the step');
  await demo.at('Select an action', 'v');
  await demo.at('Parameter to change', 'backup_folder');
  await demo.at('New value for backup_folder', 'backup');
  await demo.at('Reason', 'The backups were moved');
  await demo.at('Select an option', '1');
  await demo.at('Approved by', '');
  await demo.at('Passphrase for Demo Approver', 'demo1234');
  for (const stage of [3, 4]) await demo.at(`to start stage ${stage}`, '');
  await demo.at('Person contacted', 'Support desk');
  await demo.at('Type yes to confirm', 'yes');
  const { status, shown } = await demo.end();
  expect(status, shown).toBe(0);
  expect(shown).toMatch(/10 min: met[^]*Report: \S+first-drill-report\.html[^]*system add/u);
  expect(shown).not.toMatch(/drill tool|"integrity"/u);
});

it.runIf(isLongRun)(
  'says that its answers are scripted, and shows commands with --verbose',
  { timeout: 240_000 },
  async () => {
    const { status, stderr } = await newFolder().run('exercises', 'first', '--verbose');
    expect(status, stderr).toBe(0);
    expect(stderr).toMatch(/answers are scripted[^]*✓ The backup is intact[^]*drill tool restore[^]*"integrity":"ok"/u);
  },
);

it('accepts the answers file, approver and step ids of earlier releases', { timeout: 240_000 }, async () => {
  const cli = newFolder();
  const env = { PATH: process.env['PATH'] ?? '', BLACKSTART_DRILL_WITNESS: 'light the north quay' };
  const demo = async (...args: string[]) =>
    toResult(await callCommand({ cwd: cli.folder, env }, ...args, '--data-dir', join(cli.data, 'first-drill')));
  // Earlier releases enrolled the approver with a role that the runbook no longer has.
  const role = ['--role', 'harbour-master', '--passphrase-env', 'BLACKSTART_DRILL_WITNESS'];
  expect((await demo('people', 'enroll', 'Ada Keeper', ...role)).status).toBe(0);
  expect((await cli.run('exercises', 'prepare')).status).toBe(0);
  const answers = cli.write(
    'answers.yaml',
    `decisions: { choose-backup: newest }
confirmations:
  read-on: { note: Read., checklist: [true, true, true] }
  look: { note: Both figures were seen., checklist: [true, true] }
  tell-outage: { note: Told the night desk by phone. }
  tell-restored: { note: Told the night desk by phone. }
approvals: { approve-restore: [{ by: Ada Keeper, credential_env: BLACKSTART_DRILL_WITNESS }] }
notes: { count-lanterns: Seen, newest-reading: Seen, start-lanterns: Seen, stop-lanterns: Seen }
`,
  );
  const result = await demo('rehearse', 'first-drill', '--answers', answers, '--json');
  expect(result.status, result.stderr).toBe(0);
  expect(RunAnswer.parse(result.json()).run.state).toBe('succeeded');
});

it.runIf(isLongRun)('names a command that works after it has stopped', { timeout: 600_000 }, async () => {
  const cli = newFolder();
  await cli.run('exercises', 'prepare');
  rmSync(join(cli.data, 'first-drill', 'shop', 'image'), { recursive: true });
  const stopped = await cli.run('exercises', 'first');
  expect(stopped).toMatchObject({ status: 1, stderr: expect.stringContaining('exercises first --fresh') });
  expect(stopped.stderr).not.toMatch(/ resume |answers\.yaml/u);
  const again = await cli.run('exercises', 'first', '--fresh');
  expect(again.status, again.stderr).toBe(0);
});
