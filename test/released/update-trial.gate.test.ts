/** `kit update` of the latest release tests a new version before it installs it. */
import { expect, it } from 'vitest';
import { commandFolder } from '../support/command-folder.ts';
import { blackstart } from '../integration/command-line.ts';

it("passes the released updater's smoke test, whose command users no longer have", async () => {
  const cli = commandFolder();
  const env = { PATH: process.env['PATH'] ?? '', HOME: cli.folder };
  const trial = await blackstart(['drill', 'first'], {
    cwd: cli.folder,
    env: { ...env, BLACKSTART_STEP: 'kit/update' },
  });
  const typed = await cli.run('drill', 'first');
  cli.remove();
  expect([trial.status, typed.status], trial.stderr).toEqual([0, 2]);
});
