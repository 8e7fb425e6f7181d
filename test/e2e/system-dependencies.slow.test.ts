/** Dependencies, single points of failure and storage on a system's page, and dependencies in the add form. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { DEPENDS_ON } from '../../electron/contract/recovery-order.ts';
import { SOURCE } from '../../renderer/src/screens/add-system/texts.ts';
import { DEPENDENCIES, EDIT } from '../../renderer/src/screens/system/settings/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder } from '../support/command-folder.ts';
import { launchConsole } from '../support/electron.ts';
import { write, press } from '../support/fill-in.ts';
import { goTo, goToTab } from '../support/go-to.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { addSmallSystem } from '../support/small-systems.ts';
import { FINDINGS } from '../../renderer/src/components/texts.ts';
import { addSampleServer } from '../support/sample-server.ts';
import { enterToHide } from '../support/press-once.ts';
import { USES } from '../../electron/contract/uses.ts';

it('edits dependencies, refuses a cycle, and lists each single point of failure once', async () => {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  await addSmallSystem(cli, 'login');
  await addSmallSystem(cli, 'wiki', { depends_on: ['shop'] });
  const shop = await addSmallSystem(cli, 'shop', {
    secrets: { backup_key: { sources: [{ file: cli.write('key', 'secret') }] } },
    backups: { pages: { at: 'sftp://root@srv1.invalid/backups' } },
  });
  const opened = await launchConsole({ dataDir: cli.data, env: { DOCKER_HOST: 'unix:///nonexistent' } });
  onTestFinished(() => opened.close());
  const { page } = opened;
  const look = (name: string) => takePictures(opened, join(ROOT, 'screenshots', 'dependencies'), name);
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const choice = (name: string) => page.getByRole('group', { name: DEPENDS_ON.label }).getByLabel(name);
  const save = () => page.getByRole('button', { name: EDIT.save }).click();

  await goTo(page, 'Systems');
  await button('Shop').waitFor();
  await look('systems');
  await button('Shop').click();
  await goToTab(page, 'settings');
  await button(EDIT.buttonOf(EDIT.edit, DEPENDS_ON.label)).click();
  await choice('Wiki').check();
  await write(page, page.getByLabel('Your name'), 'Kim');
  await save();
  await page.getByText('shop → wiki → shop').waitFor();
  await look('cycle');
  await choice('Wiki').uncheck();
  await choice('Login').check();
  await save();
  await page.locator('.system-settings').getByText('Login', { exact: true }).waitFor();
  expect(readFileSync(join(shop, 'system.yaml'), 'utf8')).toContain('depends_on: [login]');
  await page.getByText(DEPENDENCIES.dependents(['Wiki'])).waitFor();
  await goToTab(page, 'overview');
  const points = page.getByRole('region', { name: FINDINGS.title }).getByText('The only known location');
  await expect
    .poll(() => points.allTextContents())
    .toEqual([
      expect.stringContaining('the production host srv1.invalid'),
      expect.stringContaining('secret backup_key'),
    ]);
  await look('page');
  await expectAccessible(page, 'system');

  await goTo(page, 'Systems');
  await button(USES.system.action).click();
  await page.getByRole('radio', { name: SOURCE.file }).check();
  const compose = cli.write('compose.yaml', 'name: blog\nservices: { web: { image: blog/web:1 } }\n');
  await write(page, page.getByRole('textbox', { name: SOURCE.file }), compose);
  await write(page, page.getByLabel('Your name'), 'Kim');
  await page.getByRole('button', { name: SOURCE.scan }).click();
  await choice('Login').check();
  await look('add');
  expect(opened.complaints).toEqual([]);
});

it("shows where a server's storage comes back from, and decides what is in no backup, by keyboard", async () => {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  await addSampleServer(cli);
  await cli.run('ready', 'office-rebuild', '--only', 'snapshot-backups', '--only', 'snapshot-images');
  const opened = await launchConsole({ dataDir: cli.data, env: { DOCKER_HOST: 'unix:///nonexistent' } });
  onTestFinished(() => opened.close());
  const { page } = opened;
  const dialog = page.getByRole('dialog');
  const pressButton = (name: string) => press(page, page.getByRole('button', { name, exact: true }));
  const look = async (name: string): Promise<void> => {
    await takePictures(opened, join(ROOT, 'screenshots', 'storage'), name);
    await expectAccessible(page, name);
  };

  await pressButton('Office');
  await page.getByText('A recovery would lose 2.1 GB of the 61.2 GB on this server.').waitFor();
  await look('page');
  for (const path of ['/srv/scans', '/mnt/media']) expect(await page.getByText(path).count()).toBe(1);
  await pressButton('Browse: Not needed');
  await dialog.getByText('/var/log').waitFor();
  await look('browse');
  await write(page, dialog.getByLabel('Filter'), 'boot');
  await dialog.getByText('/var/log').waitFor({ state: 'detached' });
  await page.keyboard.press('Escape');
  await pressButton('Select backup: /srv/scans');
  expect(await dialog.getByRole('combobox').first().inputValue()).toBe('folder:/srv/scans');
  await page.keyboard.press('Escape');
  await pressButton('Exclude: /srv/scans');
  await write(page, dialog.getByLabel('Reason'), 'The originals are on paper');
  await write(page, dialog.getByLabel('Your name'), 'Kim');
  await enterToHide(page, dialog);
  await page.getByRole('region', { name: 'Storage' }).getByText('/srv/scans (The originals are on paper)').waitFor();
  await page.locator('[role=status]:focus').waitFor();
  await look('excluded');

  await goTo(page, 'Systems');
  await pressButton('Set up nightly tests…');
  expect(await dialog.getByRole('checkbox', { name: /every file/u }).isChecked()).toBe(false);
  await look('nightly');
  expect(opened.complaints).toEqual([]);
});
