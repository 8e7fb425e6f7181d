/** Recovers on a laptop that has tested the third backup, but not the fourth. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, truncateSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { UNTESTED_REASON } from '../../electron/contract/vocabulary.ts';
import { DAY_MS } from '../../electron/contract/wording.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import type { CommandFolder } from '../support/command-folder.ts';
import { copyOfDay, KIM, prepareDatedCopies } from '../support/dated-copies.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { openFolder } from '../support/till.ts';

useCheapScryptStandIn();

const RECOVER = ['recover', 'restore-files', '--operator', KIM.name];

async function prepare(isTruncated = false): Promise<CommandFolder> {
  const cli = await prepareDatedCopies();
  const path = join(cli.folder, 'backups', copyOfDay(4));
  const made = new Date('2026-03-04T02:00:00Z');
  cli.write('source/day.txt', 'day 4');
  execFileSync('tar', ['-cf', path, '-C', join(cli.folder, 'source'), 'day.txt']);
  if (isTruncated) truncateSync(path, 514);
  utimesSync(path, made, made);
  return cli;
}

it.each([
  { isTruncated: false, args: [], restored: 'day 4', reason: null },
  { isTruncated: true, args: [], restored: 'day 3', reason: null },
  { isTruncated: false, args: ['--restore-point', 'latest'], restored: 'day 4', reason: UNTESTED_REASON },
])('restores the latest backup that has not failed: %j', async ({ isTruncated, args, restored, reason }) => {
  const cli = await prepare(isTruncated);
  const { status, stderr } = await cli.run(...RECOVER, ...args);
  expect(status, stderr).toBe(0);
  expect(readFileSync(join(cli.folder, 'live/day.txt'), 'utf8')).toBe(restored);
  const created = [...openFolder(cli).journal.events({ types: ['run.created'] })];
  expect(created).toMatchObject([{ data: { proceeded_not_ready: reason } }]);
});

it('stops unattended if every backup is from after the incident start', async () => {
  const cli = await prepare();
  const refused = await cli.run(...RECOVER, '--incident-start', '2026-02-20T12:00:00Z');
  expect(refused.status, refused.stderr).toBe(5);
  expect(existsSync(join(cli.folder, 'live'))).toBe(false);
});

it('stops unattended if only a backup from after the incident start has not failed', async () => {
  const cli = await prepare();
  const path = join(cli.folder, 'backups', copyOfDay(1));
  const made = new Date('2026-03-01T02:00:00Z');
  truncateSync(path, 514);
  utimesSync(path, made, made);
  const args = [...RECOVER, '--incident-start', '2026-03-01T12:00:00Z'];

  // The second start already knows the result of the test.
  expect((await cli.run(...args)).status).toBe(5);
  const refused = await cli.run(...args);
  expect(refused.status, refused.stderr).toBe(5);
  expect(refused.stderr).toContain('may contain the damage');
  expect(existsSync(join(cli.folder, 'live'))).toBe(false);

  const point = /--restore-point (\d\S+Z)/u.exec(refused.stderr)?.[1] ?? '';
  const accepted = await cli.run(...args, '--restore-point', point);
  expect(accepted.status, accepted.stderr).toBe(0);
  expect(readFileSync(join(cli.folder, 'live/day.txt'), 'utf8')).toBe('day 4');
});

it('does not ask for a restore point in a terminal after --restore-point latest', async () => {
  const cli = await prepare();
  const args = [...RECOVER, '--restore-point', 'latest', '--incident-start', 'now', '--description', 'Lost'];
  const terminal = spawnInTerminal([...args, '--data-dir', cli.data], {
    env: { PATH: process.env['PATH'] ?? '' },
    cwd: cli.folder,
    patienceMs: 90_000,
  });
  await terminal.at('Passphrase for', KIM.passphrase);
  await terminal.at(`Restore point for files: ${copyOfDay(4)}`);
  await terminal.at('Recovery complete');
  terminal.kill();
  await terminal.end();
});

it('needs no reason after the laptop was switched off for months', async () => {
  const clock = { ...systemClock(), now: () => Date.now() + 100 * DAY_MS, bootId: () => 'later' };
  const { runs } = openFolder(await prepare(), clock);
  for (const day of [3, 4]) {
    const params = { copy_of_files: copyOfDay(day) };
    const run = await runs.prepare({ id: 'restore-files', mode: 'live', params });
    expect(run).toMatchObject({ readiness: 'NEEDS_VERIFICATION', needs: ['operator', 'outage'] });
  }
});
