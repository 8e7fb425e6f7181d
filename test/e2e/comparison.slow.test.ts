/** Reviews the differences of a system with the keyboard. A sample comparison stands in for a rehearsal. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { BACKUPS, EDIT, REMOVE, ROWS as SETTINGS, VALUES } from '../../renderer/src/screens/system/settings/texts.ts';
import { DATA, SETTINGS as FIELDS } from '../../renderer/src/screens/add-system/texts.ts';
import { COMPARISON } from '../../renderer/src/screens/comparison/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { typeHere } from '../support/drive-console.ts';
import { launchConsole } from '../support/electron.ts';
import { choose, press, write } from '../support/fill-in.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { LOG_LINE, recordSampleComparison, ROWS } from '../support/sample-comparison.ts';
import { FINDINGS } from '../../renderer/src/components/texts.ts';

// DOCKER_HOST keeps the test away from any container engine on this machine.
const ENV = { VAULT: 'a long passphrase of Kim', BLACKSTART_CREDENTIALS: 'vault', DOCKER_HOST: 'unix:///nonexistent' };
const COMPOSE = `name: photos
services:
  web: { image: 'photos/web:1', ports: ['8080:80'], volumes: ['uploads:/uploads'] }
volumes: { uploads: {} }
`;

async function addPhotos(): Promise<CommandFolder> {
  const cli = commandFolder(ENV);
  onTestFinished(cli.remove);
  for (const folder of ['project', 'uploads']) mkdirSync(join(cli.folder, folder));
  cli.write('project/compose.yaml', COMPOSE);
  cli.write('uploads/albums.txt', 'Harbour at dawn\n');
  for (const name of ['partial', 'complete'])
    execFileSync('tar', ['-czf', `${name}.tar.gz`, '-C', 'uploads', '.'], { cwd: cli.folder });
  const source = ['--from', 'project/compose.yaml', '--backup-for', 'uploads=partial.tar.gz'];
  const answers = ['--expect', 'Harbour at dawn', '--yes', '--no-rehearse', '--vault-passphrase-env', 'VAULT'];
  const added = await cli.run('system', 'add', 'photos', ...source, ...answers);
  expect(added.stdout, added.stderr).toContain('Stored snapshot');
  await recordSampleComparison(cli, 'photos');
  return cli;
}

it('shows a log, accepts a difference, withdraws that, selects another backup, and removes the system', async () => {
  const cli = await addPhotos();
  const opened = await launchConsole({ dataDir: cli.data, env: ENV });
  onTestFinished(() => opened.close());
  const { page } = opened;
  const dialog = page.getByRole('dialog');
  const picture = (name: string) => takePictures(opened, join(ROOT, 'screenshots', 'comparison'), name);
  const pressButton = (name: string) => press(page, page.getByRole('button', { name, exact: true }));
  // The focus returns to the button that opened the dialog, so a repeated Enter would open it again.
  const submit = async (): Promise<void> => {
    await press(page, dialog.locator('[data-primary][aria-disabled=false]'));
    await dialog.waitFor({ state: 'hidden' });
  };
  const headline = (count: number) =>
    page.getByRole('heading', { name: `Photos is not ready: the rebuild differs from production in ${count} ways` });

  await pressButton('Photos');
  await page.locator('.prerequisites').waitFor();
  await picture('overview');
  await pressButton('Comparison');
  await headline(3).waitFor();
  expect(await page.getByRole('row', { name: ROWS.gap.item }).locator('.g').getAttribute('class')).toContain('c-grey');
  expect(await page.locator('main').evaluate((main) => main.scrollWidth - main.clientWidth)).toBe(0);
  await pressButton(COMPARISON.actionFor(COMPARISON.viewLog, ROWS.service.item));
  await dialog.locator('.cmd', { hasText: LOG_LINE }).waitFor();
  await picture('log');
  await page.keyboard.press('Escape');

  await pressButton(FINDINGS.buttonFor(FINDINGS.accept.button, ROWS.service.item));
  await typeHere(page, 'It is being retired');
  await write(page, dialog.getByLabel('Your name'), 'Kim');
  await picture('accept');
  await submit();
  await headline(2).waitFor();
  await page.getByText(/^Accepted by Kim on .*: It is being retired$/u).waitFor();
  await picture('accepted');
  await expectAccessible(page, 'comparison');
  await pressButton(FINDINGS.buttonFor(FINDINGS.withdraw.button, ROWS.service.item));
  await dialog.waitFor();
  await submit();
  await headline(3).waitFor();

  await pressButton(COMPARISON.actionFor(COMPARISON.selectBackup, ROWS.folder.item));
  await dialog.waitFor();
  await choose(page, dialog, 'Another location');
  await write(page, dialog.getByRole('textbox', { name: DATA.where.label }), join(cli.folder, 'complete.tar.gz'));
  await picture('select');
  await submit();
  await page.getByText('restored from backup complete').waitFor();
  expect(readFileSync(join(cli.folder, 'photos-rebuild.runbook.md'), 'utf8')).toContain('backup: complete');
  await pressButton(EDIT.buttonOf(BACKUPS.addSecond, SETTINGS.backups));
  await typeHere(page, join(cli.folder, 'partial.tar.gz'));
  await picture('location');
  await submit();
  await page.getByText(/, or .*partial/u).waitFor();
  await press(page, page.getByRole('listitem', { name: SETTINGS.checks }).getByRole('button', { name: EDIT.edit }));
  await write(page, dialog.getByLabel(FIELDS.text), 'Welcome back');
  await picture('check');
  await dialog.locator('[data-primary]').click();
  await dialog.locator('[type=password]').fill(ENV.VAULT);
  await dialog.last().locator('[data-primary]').click();
  await page.getByText(VALUES.unverified).waitFor();
  await picture('settings');
  await expectAccessible(page, 'settings');
  await pressButton(EDIT.buttonOf(REMOVE.button, SETTINGS.remove));
  await dialog.getByLabel(REMOVE.consent).check();
  await picture('remove');
  await submit();
  await page.locator('.systempage').waitFor({ state: 'hidden' });
  expect((await cli.run('system', 'list', '--json')).json()).toMatchObject({ systems: [] });
  expect(opened.complaints).toEqual([]);
});
