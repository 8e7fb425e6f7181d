// @needs restic
/** Lets the target fetch a backup, from the start form of the real window. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { FETCH, OUTAGE } from '../../renderer/src/screens/start/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { HOME } from '../../renderer/src/screens/home/texts.ts';
import { commandFolder } from '../support/command-folder.ts';
import { KIM } from '../support/dated-copies.ts';
import { launchConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { shellIn } from '../support/restore.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { TEXTS } from '../support/texts.ts';
import { enterToHide } from '../support/press-once.ts';

const PICTURES = join(ROOT, 'screenshots', 'fetch-on-target');
const KEY = 'lantern-key';

it('says what access the target gets, and starts with that choice', { timeout: 240_000 }, async () => {
  const cli = commandFolder({ PASS: KIM.passphrase, KEY });
  onTestFinished(() => cli.remove());
  resticInitStandIn(join(cli.folder, 'repo'), KEY);
  shellIn(cli, `mkdir media; seq 200 > media/a; RESTIC_PASSWORD=${KEY} restic -q --no-cache -r repo backup media`);
  await cli.run('people', 'enroll', KIM.name, '--role', 'operator', '--passphrase-env', 'PASS');
  const definition = {
    backups: { files: { at: join(cli.folder, 'repo'), key: 'key' } },
    places: { live: { folder: join(cli.folder, 'live') } },
    secrets: { key: { sources: [{ env: 'KEY' }] } },
  };
  const step = { id: 'restore', kind: 'restore', backup: 'files', on: 'live', replace: false };
  const runbooks = { whole: runbookText('whole', [step], { pace: 'lines' }) };
  const folder = writeSystem(join(cli.folder, 'shop'), definition, runbooks);
  await cli.run('runbook', 'add', folder, '--link', '--sign', '--by', KIM.name);
  await cli.run('ready', 'whole');

  // The window lacks the password, as it does until a key from escrow has been entered.
  const opened = await launchConsole({ dataDir: cli.data });
  const { page } = opened;
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') await page.screenshot({ path: join(PICTURES, 'failure.png') });
    await opened.close();
  });
  await page.getByRole('button', { name: HOME.recover([]) }).click();
  await page.getByRole('button', { name: OUTAGE.ago(1800) }).click();
  await page.getByText(FETCH.effect).waitFor();
  const start = await page.getByLabel(OUTAGE.label(null)).inputValue();
  await page.getByText(`restores no backup from after ${start}`).waitFor();
  await page.getByText('pre-flight checks passed').waitFor();
  expect(await page.getByText('The secret key is not available').count()).toBe(1);
  expect(await page.getByLabel(FETCH.label).isChecked()).toBe(false);
  await page.getByLabel(FETCH.label).check();
  await page.getByLabel(TEXTS.passphrase).fill(KIM.passphrase);
  await takePictures(opened, PICTURES, 'chosen');
  await expectAccessible(page, 'chosen');
  await enterToHide(page, page.locator('.startpage'));
  await cli.run('report', 'last');
  expect(shellIn(cli, 'cat report-*.html')).toContain('Allowed the target to access');
});
