// @needs hosts
/** The first launch offers to add a lost server, and says what an incomplete backup can still restore. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { DATA, SOURCE } from '../../renderer/src/screens/add-system/texts.ts';
import { GET_STARTED } from '../../renderer/src/screens/home/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder } from '../support/command-folder.ts';
import { launchConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';

const SLOW = { timeout: 120_000 };
const PICTURES = join(ROOT, 'screenshots', 'lost-server');
const FILES = {
  'etc/passwd': 'root:x:0:0::/root:/bin/sh\n',
  'etc/shadow': 'root:*:20000::::::\n',
  'var/lib/dpkg/status': 'Package: base-files\n',
  'srv/minutes.txt': 'The club meets on Friday.\n',
  'root/club-2026-05-01.sql':
    '-- MariaDB dump 10.19\nCREATE TABLE `members` (`id` int);\nINSERT INTO `members` VALUES (1);\n-- Dump completed\n',
};

it('names what a mirror without programs still has', async () => {
  const laptop = commandFolder();
  onTestFinished(() => laptop.remove());
  const mirror = join(laptop.folder, 'mirror');
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(mirror, path)), { recursive: true });
    writeFileSync(join(mirror, path), text);
  }
  const opened = await launchConsole({ dataDir: laptop.data });
  onTestFinished(() => opened.close());
  const { page } = opened;

  const tile = page.getByRole('button', { name: GET_STARTED.lost.title });
  await tile.waitFor(SLOW);
  await takePictures(opened, PICTURES, 'first-launch');
  await tile.click();
  await page.getByRole('textbox', { name: DATA.where.label }).fill(mirror);
  await page.getByRole('button', { name: SOURCE.scan }).click();
  const answer = await page.getByRole('alert').filter({ hasText: /\w/u }).innerText(SLOW);
  await takePictures(opened, PICTURES, 'source');
  expect(answer).toMatch(/lacks systemd .* can still be restored: .*srv .*club-2026-05-01\.sql/u);
  await expectAccessible(page, 'source');
  expect(opened.complaints).toEqual([]);
});
