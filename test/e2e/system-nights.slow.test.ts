// @needs sqlite3
/** Tests a system's page after several nightly runs, where the latest backup has lost most of its rows. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { launchConsole } from '../support/electron.ts';
import { goTo, goToTab } from '../support/go-to.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { addTillInThePast, proveNights } from '../support/till.ts';

it('charts the row count of each nightly backup, with a text alternative', { timeout: 240_000 }, async () => {
  const cli = await addTillInThePast(5);
  await proveNights(cli, [4700, 4750, 4800, 4821, 386]);
  const opened = await launchConsole({ dataDir: cli.data });
  onTestFinished(() => opened.close());
  const { page } = opened;
  await goTo(page, 'Systems');
  await page.getByRole('button', { name: 'Till', exact: true }).click();
  await goToTab(page, 'history');
  await page.getByRole('img', { name: /^Rows.*: 4,700; .*: 4,750; .*: 4,800; .*: 4,821; .*: 386$/u }).waitFor();
  await page.getByText('Down 92 %').waitFor();
  await page.getByRole('img', { name: /^4 verified, 0 suspect, 1 failed/u }).waitFor();
  await takePictures(opened, join(ROOT, 'screenshots', 'system'), 'nights');
  await expectAccessible(page, 'nights');
  expect(opened.complaints).toEqual([]);
});
