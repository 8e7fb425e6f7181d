/** A backup taken after the incident start may contain the damage, so it must never count as meeting the RPO. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { LATE_BACKUP } from '../../electron/contract/restore-points.ts';
import { copyOfDay, KIM, prepareDatedCopies } from '../support/dated-copies.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const Status = z.object({ run: z.object({ rpo: z.unknown() }) });
const Home = z.object({ systems: z.array(z.object({ verdict: z.string(), lost_s: z.number().nullable() })) });

it('gives no verdict on the data loss in the terminal, in JSON or in the report', async () => {
  const cli = await prepareDatedCopies();
  const run = await cli.run(
    'recover',
    'restore-files',
    '--operator',
    KIM.name,
    '--incident-start',
    '2026-03-02T12:00:00Z',
    '--param',
    `copy_of_files=${copyOfDay(3)}`,
  );
  expect(run.stdout + run.stderr).toContain(LATE_BACKUP.warning);
  const { rpo } = Status.parse((await cli.run('status', 'last', '--json')).json()).run;
  expect(rpo).toMatchObject({ achieved_s: null, met: null, has_late_copy: true });
  await cli.run('report', 'last', '--format', 'html', '-o', 'report.html');
  const report = readFileSync(join(cli.folder, 'report.html'), 'utf8');
  expect(/The data loss is unknown\.[^<]*/u.exec(report)?.[0]).toContain(LATE_BACKUP.warning);
  expect(report).toContain('not evaluated against');
});

it('makes no data loss claim on the start page while the system is down', async () => {
  const cli = await prepareDatedCopies();
  const lostSince = async (outage: string) => {
    await cli.run(
      'incident',
      'open',
      'Orders are gone',
      '--mode',
      'live',
      '--incident-start',
      outage,
      '--by',
      KIM.name,
    );
    await cli.run('incident', 'add', 'last', 'restore-files', '--by', KIM.name);
    const [system] = Home.parse((await cli.run('status', '--json')).json()).systems;
    await cli.run('incident', 'close', '--by', KIM.name, '--reason', 'A test');
    return system;
  };
  expect(await lostSince('2026-03-02T12:00:00Z')).toEqual({ verdict: 'down', lost_s: null });
  expect(await lostSince('2026-03-03T03:00:00Z')).toEqual({ verdict: 'down', lost_s: 3600 });
});

it('shows a system as down after its incident is closed, until it is marked as up', async () => {
  const cli = await prepareDatedCopies();
  const by = ['--by', KIM.name];
  const isDown = async () => /^Shop is down/u.test((await cli.run('status')).stdout);
  const close = async (works: string) => {
    await cli.run('incident', 'open', 'Lost', '--incident-start', '1 h ago', '--runbook', 'restore-files', ...by);
    await cli.run('incident', 'close', '--recovered', works, ...by);
    return isDown();
  };
  expect([await close('no'), await close('yes'), await close('no')]).toEqual([true, false, true]);
  expect((await cli.run('incident', 'mark-up', 'shop', ...by)).status).toBe(0);
  expect(await isDown()).toBe(false);
});

it('repeats the restore by default when another backup is selected in the terminal', async () => {
  const check = { id: 'check', kind: 'run', on: 'live', run: ['grep', '-q', 'day 1', 'day.txt'], budget: '1m' };
  const cli = await prepareDatedCopies({ replace: true }, [check]);
  const start = ['recover', 'restore-files', '--operator', KIM.name, '--incident-start', '1 h ago'];
  const seat = spawnInTerminal([...start, '--description', 'An attack', '--data-dir', cli.data], {
    env: { PATH: process.env['PATH'] ?? '' },
    cwd: cli.folder,
    patienceMs: 20_000,
  });
  await seat.at('Passphrase for', KIM.passphrase);
  await seat.at('Type yes to start', 'yes');
  for (const [copy, answer] of [
    ['2', 'n'],
    ['3', ''],
  ] as const) {
    await seat.at('Select an action', 'b');
    await seat.at('Number or name', copy);
    await seat.at('Run it again? [Y/n]', answer);
    await seat.at('Reason', 'It is from after the attack');
    await seat.at(`Warning: The server still contains ${copyOfDay(3)}`);
  }
  await seat.at('Type yes to start', 'yes');
  await seat.at('working again?', '');
  await seat.end();
  expect(readFileSync(join(cli.folder, 'live', 'day.txt'), 'utf8')).toBe('day 1');
});
