/** Tests `--time` for backups without a WAL archive. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { errorOf } from '../support/command-folder.ts';
import { copyOfDay, KIM, prepareDatedCopies } from '../support/dated-copies.ts';
import { restoreIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

it('takes the latest backup before the time, also in a called runbook, and says so', async () => {
  const cli = await prepareDatedCopies();
  const time = ['--time', '2026-03-02 12:00 UTC'];
  const { copy, notes } = await restoreIn(cli, 'backups', ...time, '--to', 'new');
  expect([copy.name, notes[0]]).toEqual([copyOfDay(2), expect.stringContaining('the latest restore point before')]);

  const recover = (...more: string[]) =>
    cli.run('recover', 'after-attack', '--operator', KIM.name, '--proceed-not-ready', 'a test', '--json', ...more);
  vi.stubEnv('TZ', 'Asia/Tokyo');
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const [given, why] of [
    ['2026-03-02 12:00', 'has no time zone'],
    ['2026-02-01 00:00 UTC', 'The oldest is from 2026-03-01'],
  ] as const)
    expect(errorOf(await recover('--time', given)).message).toContain(why);
  expect(existsSync(join(cli.folder, 'live'))).toBe(false);
  expect(await recover(...time)).toMatchObject({ status: 0 });
  expect(readFileSync(join(cli.folder, 'live/day.txt'), 'utf8')).toBe('day 2');
});
