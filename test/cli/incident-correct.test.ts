import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { commandFolder, errorOf, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

let here: CommandFolder;
beforeEach(async () => {
  here = commandFolder({ WORDS: 'four words of a kind' });
  here.write('wiki.runbook.md', wikiRunbook(`## Restore\n${wikiStep('look', 'kind: manual\nconfirm: It is back.')}`));
  await here.run('rehearse', 'wiki.runbook.md', '--incident-start', '2026-01-02 03:00');
});
afterEach(() => here.remove());

const correct = (time: string, reason = 'First alert') =>
  here.run('incident', 'correct', 'last', '--incident-start', time, '--reason', reason, '--by', 'Kim Lee', '--json');
async function good(...argv: string[]): Promise<void> {
  const { status, stderr, stdout } = await here.run(...argv);
  expect(status, stderr + stdout).toBe(0);
}

it('keeps every outage time in a valid audit log, for a paused run and after the report is signed', async () => {
  expect((await correct('2026-01-02 02:00')).json()).toMatchObject({
    run: { state: 'waiting', outage_at: '2026-01-02T02:00:00.000Z' },
  });
  await good('abort', 'last', '--reason', 'Enough', '--by', 'Kim Lee');
  await good('people', 'enroll', 'Kim Lee', '--role', 'operator', '--passphrase-env', 'WORDS');
  await good('report', 'sign', 'last', '--as', 'kim-lee', '--role', 'operator', '--passphrase-env', 'WORDS');
  await good('report', 'last', '--format', 'html', '--output', 'signed.html');
  await correct('2026-01-02 01:00', 'The log');
  await good('report', 'last', '--format', 'html', '--output', 'next.html');
  const report = readFileSync(join(here.folder, 'next.html'), 'utf8');
  expect(report).toMatch(/from 2026-01-02 03:00[^<]* to 2026-01-02 02:00[^<]*Kim Lee[^<]*First alert/u);
  expect(report).toMatch(/from 2026-01-02 02:00[^<]* to 2026-01-02 01:00[^<]*The log/u);
  expect(report).toContain('draft of revision 2');
  await good('report', 'verify', 'signed.html');
  await good('audit-log', 'verify');
});

it('rejects an impossible time, a missing reason, and a tabletop', async () => {
  expect(errorOf(await correct('now')).message).toContain('later than its declaration');
  expect(errorOf(await correct('2026-01-02 03:00')).message).toContain('already');
  expect(errorOf(await correct('soon')).message).toContain('is not a valid time');
  expect(errorOf(await correct('2026-01-02 02:00', ' ')).message).toContain('a reason');
  await here.run('tabletop', 'run', 'wiki.runbook.md');
  expect(errorOf(await correct('2026-01-02 02:00')).message).toContain('exercise clock');
});
