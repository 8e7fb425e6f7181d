// @needs sqlite3
/** Simulates a laptop that was closed for a month. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { launchConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { addTillInThePast, proveNights } from '../support/till.ts';

it('reports a long pause first in the terminal and the window, until a backup is tested again', async () => {
  const cli = await addTillInThePast(32);
  await proveNights(cli, [4700], 31);
  const first = /^No backup has been tested on this laptop for 31 days\./u;
  expect((await cli.run('status')).stdout).toMatch(first);
  const opened = await launchConsole({ dataDir: cli.data });
  onTestFinished(() => opened.close());
  const home = () => opened.page.locator('.homepage').innerText();
  await expect.poll(home).toMatch(first);
  await takePictures(opened, join(ROOT, 'screenshots', 'home'), 'long-pause');
  await expectAccessible(opened.page, 'long pause');
  await proveNights(cli, [4750], 3);
  await expect.poll(home).not.toContain('No backup has been tested on this laptop for');
  cli.write('data/timer.json', JSON.stringify({ system: 'cron', job: { at: '03:30', argv: [], path: '' } }));
  expect((await cli.run('status')).stdout).toMatch(/^No backup has been tested on this laptop for 3 days\./u);
});
