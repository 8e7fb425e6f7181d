/** Runs the demo interactively in a terminal. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { isLongRun } from '../support/property-seed.ts';

it('is refused where nobody can answer', async () => {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  expect(errorOf(await cli.run('drill', 'first', '--by-hand', '--json'))).toMatchObject({ code: 'usage' });
});

it.runIf(isLongRun)('has one step that fails and is mended by changing a value', { timeout: 240_000 }, async () => {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  const drill = spawnInTerminal(['drill', 'first', '--by-hand', '--data-dir', cli.data], {
    env: { PATH: process.env['PATH'] ?? '' },
    cwd: cli.folder,
    patienceMs: 90_000,
  });
  await drill.at('Type yes to confirm', 'yes');
  await drill.at('Person contacted', 'Mira');
  await drill.at('to start stage 2', '');
  await drill.at('old-disk/SHA256SUMS does not exist');
  await drill.at('Select an action', 'v');
  await drill.at('Parameter to change', 'backup_folder');
  await drill.at('New value for backup_folder', 'backup');
  await drill.at('Reason', 'The backups were moved');
  await drill.at('Select an option by number', '1');
  await drill.at('Approved by (number or name', '1');
  await drill.at('Passphrase for Ada Keeper', 'light the north quay');
  for (const stage of [3, 4, 5]) await drill.at(`to start stage ${stage}`, '');
  await drill.at('Person contacted', 'Mira');
  await drill.at('Type yes to confirm', 'yes');
  const { status, shown } = await drill.end();
  expect(status, shown).toBe(0);
  expect(shown).toMatch(/target 10 min: met[^]*Report: \S+first-drill-report\.html/u);
});

it.runIf(isLongRun)('that has stopped names a command that works', { timeout: 600_000 }, async () => {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  await cli.run('drill', 'prepare');
  rmSync(join(cli.data, 'first-drill', 'lanterns', 'image'), { recursive: true });
  const stopped = await cli.run('drill', 'first');
  expect(stopped).toMatchObject({ status: 1, stderr: expect.stringContaining('drill first --fresh') });
  expect(stopped.stderr).not.toMatch(/ resume |answers\.yaml/u);
  const again = await cli.run('drill', 'first', '--fresh');
  expect(again.status, again.stderr).toBe(0);
});
