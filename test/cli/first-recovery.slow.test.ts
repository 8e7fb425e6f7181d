// @needs sqlite3
/** Starts a recovery on a laptop where no check has ever run, as after importing a kit. */
import { appendFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { UNTESTED_REASON } from '../../electron/contract/vocabulary.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { callCommand } from '../support/call-command.ts';
import { errorOf } from '../support/command-folder.ts';
import { ENROLL, PASSPHRASE } from '../support/hosts/operator.ts';
import { addTill, openFolder } from '../support/till.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

it('names the command that runs the checks, and runs them on Enter', { timeout: 120_000 }, async () => {
  const cli = await addTill();
  const check =
    '{ id: own, kind: command, title: Own check, run: [echo, up], verify: [{ stdout: { equals: up } }], severity: blocker, expires: 1d }';
  appendFileSync(
    join(cli.folder, 'till/till-restore.runbook.md'),
    `\n## Readiness\n\n\`\`\`yaml check\n${check}\n\`\`\`\n`,
  );
  const added = await cli.run('runbook', 'add', 'till', '--link', '--sign', '--by', 'Kim Lee');
  expect(added.status, added.stdout + added.stderr).toBe(0);
  await callCommand({ cwd: cli.folder, env: { PASSPHRASE } }, ...ENROLL, '--data-dir', cli.data);
  const recover = ['recover', 'till', '--operator', 'Kim', '--incident-start', 'now'];
  expect((await cli.run('status', 'till')).stdout).toContain(
    'unknown (RPO 1 d), until a backup is verified on this laptop',
  );
  expect(errorOf(await cli.run(...recover, '--json'))).toMatchObject({
    code: 'waiting',
    message: expect.stringContaining('not run on this laptop'),
    hint: expect.stringContaining('Run the checks with "blackstart ready till-restore"'),
  });

  const person = spawnInTerminal([...recover, '--answers', cli.write('answers.yaml', '{}'), '--data-dir', cli.data], {
    env: { PATH: process.env['PATH'] ?? '' },
    cwd: cli.folder,
    patienceMs: 90_000,
  });
  await person.at('Passphrase for Kim', PASSPHRASE);
  await person.at('To run the checks first, press Enter.');
  await person.at('Reason for starting anyway', '');
  await person.at('Running the checks');
  await person.at('Step 1 of 1');
  person.kill();
  await person.end();
  expect((await cli.run('status', 'till')).stdout).toMatch(/Backups +OK[^]*Data loss: +\d/u);
});

it.each([
  ['untested', true],
  ['missing', false],
  ['corrupt', false],
])('needs no reason of the operator if the backup is %s: %s', async (backup, isUntested) => {
  const cli = await addTill();
  await callCommand({ cwd: cli.folder, env: { PASSPHRASE } }, ...ENROLL, '--data-dir', cli.data);
  const file = join(cli.folder, 'backups', 'till.sqlite');
  if (backup === 'missing') rmSync(file);
  if (backup === 'corrupt') {
    writeFileSync(file, '');
    await cli.run('ready', 'till-restore');
  }
  const { runs } = openFolder(cli);
  const request = { id: 'till-restore', mode: 'live', params: {}, operator: 'Kim' } as const;
  const { needs } = await runs.prepare(request);
  expect(needs.includes('not-ready')).toBe(!isUntested);
  const started = runs.validate({ ...request, proceed_not_ready: UNTESTED_REASON });
  if (isUntested) await started;
  else await expect(started).rejects.toMatchObject({ code: 'waiting' });
});
