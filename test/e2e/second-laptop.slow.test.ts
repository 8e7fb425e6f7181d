// @needs ssss
/** What can go wrong with a kit: it is incomplete, corrupt or outdated, its signer is unknown, or the backups moved. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { SIGNER_MISMATCH } from '../../electron/contract/kit-import.ts';
import { FIELDS } from '../../renderer/src/components/texts.ts';
import { SHEET } from '../../renderer/src/screens/keys/sheet/texts.ts';
import { CONTENTS, DRIVE, HEADLINE, KIT, PACK, STATES } from '../../renderer/src/screens/kit/texts.ts';
import { PREREQUISITES } from '../../renderer/src/screens/system/texts.ts';
import { FROM_KIT, NEEDS, SIGNER } from '../../renderer/src/screens/recover-from-kit/texts.ts';
import { LOCATE } from '../../renderer/src/screens/start/texts.ts';
import { NOTES } from '../../renderer/src/screens/start/timeline/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { sampleShop, sampleShopFiles } from '../engine/rebuild/sample-shop.ts';
import { commandFolder } from '../support/command-folder.ts';
import { selectSheets, typeSheetLines } from '../support/drive-sheets.ts';
import { answerCredentialPrompt, credentialPrompt } from '../support/credential-prompt.ts';
import { answerOpenDialogs, launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { press, write } from '../support/fill-in.ts';
import { goTo } from '../support/go-to.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { printSnapshotKey, writeSheets } from '../support/second-laptop.ts';
import { filesWith, wholePage } from '../support/secret-traces.ts';
import { SAMPLE_KEY, storeSnapshot } from '../support/snapshots.ts';
import { pressEnter } from '../support/press-once.ts';

const SLOW = { timeout: 300_000 };
const PICTURES = join(ROOT, 'screenshots', 'second-laptop');
const VAULT = 'four unrelated words here';
const ENV = { BLACKSTART_CREDENTIALS: 'vault' };
const first = commandFolder({ ...ENV, VAULT });
const second = commandFolder();
const drive = join(second.folder, 'drive');
let opened: LaunchedConsole;
let page: Page;
let sheets: string[];

const dialog = () => page.getByRole('dialog').last();
const button = (name: string) => page.getByRole('button', { name }).last();
const nas = join(first.folder, 'nas');
const linesOf = (sheet = ''): string[] => sheet.match(/(?:[\da-f]{4} +){5}[\da-f]{4}/gu) ?? [];

async function look(name: string): Promise<void> {
  await takePictures(opened, PICTURES, name);
  await expectAccessible(page, name, { iframes: false });
}

async function launch(dataDir: string): Promise<void> {
  opened = await launchConsole({ dataDir, env: { ...ENV, HOME: second.folder, SSH_AUTH_SOCK: '' } });
  page = opened.page;
  page.setDefaultTimeout(60_000);
  await page.locator('[data-primary]').waitFor();
}

beforeAll(async () => {
  mkdirSync(join(first.folder, 'shop'));
  const reading = await sampleShop();
  const volumes = reading.deployment.data.filter(({ kind }) => kind === 'volume');
  for (const folder of [nas, drive]) mkdirSync(folder);
  first.write('upload.txt', 'An upload');
  execFileSync('tar', ['-cf', join(nas, 'volume-2026-03-01.tar'), '-C', first.folder, 'upload.txt']);
  const backups = { volume: { at: join(nas, 'volume-*.tar') } };
  for (const [name, text] of Object.entries(sampleShopFiles(reading.deployment, { backups }, volumes)))
    first.write(join('shop', name), text);
  const key = ['blackstart/snapshot-key', '--value-file', first.write('key', SAMPLE_KEY)];
  const run = (...args: string[]) => first.run(...args, '--vault-passphrase-env', 'VAULT');
  await run('credentials', 'set', ...key);
  await first.run('runbook', 'add', join(first.folder, 'shop'), '--link', '--sign');
  await storeSnapshot(first.data, reading);
  sheets = (await printSnapshotKey({ ...first, run })).slice(0, 3);
  await launch(first.data);
}, SLOW.timeout);

afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') await page.screenshot({ path: join(PICTURES, `failed-${task.id}.png`) });
});

afterAll(async () => {
  await opened.close();
  for (const laptop of [first, second]) laptop.remove();
});

it('says when a kit lacks a backup, is corrupt or is out of date', SLOW, async () => {
  await goTo(page, 'Recovery kit');
  await button(KIT.pack(false)).click();
  await dialog().getByLabel(FIELDS.yourName).fill('Nina');
  await dialog().getByRole('checkbox', { checked: true }).click();
  await write(page, dialog().getByLabel(PACK.folder.label, { exact: true }), first.data);
  await pressEnter(page);
  await dialog().getByText('overlaps with the data folder').waitFor();
  await dialog().getByLabel(PACK.folder.label, { exact: true }).fill(join(drive, 'kit'));
  mkdirSync(join(drive, 'kit'), { recursive: true });
  writeFileSync(join(drive, 'kit', 'inventory.txt'), 'One USB drive');
  await button(PACK.submit(false)).click();
  const acceptance = dialog().getByLabel(PACK.acceptOtherFiles);
  await acceptance.press('Space');
  expect(await acceptance.isChecked()).toBe(true);
  expect(await dialog().innerText()).not.toContain('--yes');
  await look('kit-other-files');
  await button(PACK.submit(false)).click();
  await answerCredentialPrompt(page, VAULT);
  await button(KIT.done).click();
  await page.getByText(HEADLINE.onceCopied(0, 1)).waitFor();
  await page.getByText(DRIVE.lacks(1)).waitFor();
  await look('kit-lacking');
  await button(CONTENTS.include(null)).click();
  await look('kit-dialog');
  await button(PACK.submit(true)).click();
  await dialog()
    .getByText(/Shop: 1 snapshot, .* 1 backup/u)
    .waitFor();
  await page.keyboard.press('Escape');
  await page.getByText(HEADLINE.onceCopied(1, 1)).waitFor();
  appendFileSync(join(drive, 'kit', 'README.txt'), 'rotten');
  await answerOpenDialogs(opened.app, drive);
  await button(DRIVE.verify).click();
  await page.getByRole('heading', { name: HEADLINE.unusable.corrupt.title }).waitFor();
  await button(KIT.pack(true)).click();
  await button(PACK.submit(true)).click();
  await button(KIT.done).click();
  await page.getByText(HEADLINE.onceCopied(1, 1)).waitFor();
  await button(DRIVE.verify).click();
  await page.getByText(/^All files were verified/u).waitFor();
  appendFileSync(join(first.folder, 'shop', 'system.yaml'), '# Reviewed.\n');
  await page.evaluate(() => window.dispatchEvent(new Event('focus')));
  await page.getByText(STATES.outdated.word, { exact: true }).first().waitFor();
  expect(opened.complaints).toEqual([]);
});

it('trusts the kit on a fresh laptop only if the sheets or the user confirm its signer', SLOW, async () => {
  await opened.close();
  renameSync(nas, join(second.folder, 'moved'));
  await launch(second.data);
  await answerOpenDialogs(opened.app, drive);
  await press(page, button(FROM_KIT.button));
  await typeSheetLines(page, sheets.flatMap(linesOf));
  await page.getByText(NEEDS.signer).waitFor();
  await page.getByLabel(SIGNER.isSame).check();
  await page.getByText(/^Kit 3, packed/u).waitFor();
  await look('1-typed-sheets');
  await selectSheets(page, [second.write('other.txt', `KIT-SIGNER:${'0'.repeat(33)}\n`)]);
  await page.getByText(SIGNER_MISMATCH).waitFor();
  await page.getByText(NEEDS.signer).waitFor();
  expect(existsSync(join(second.data, 'trust'))).toBe(false);
  await button(SHEET.clear).click();
});

it('imports the kit, opens it with sheets without a fingerprint, and locates moved backups', SLOW, async () => {
  await selectSheets(page, writeSheets(second, sheets));
  await page.getByLabel(SIGNER.isSame).check();
  await page.getByLabel(FIELDS.yourName).fill('Tomas');
  await button(FROM_KIT.importOnly).click();
  await page.getByText('Kit 3 is imported').waitFor();
  expect((await second.run('status', '--json')).json()).toMatchObject({ kit: { imported: { is_locked: true } } });
  for (const label of [FIELDS.newPassphrase, FIELDS.repeatPassphrase])
    await page.getByLabel(label, { exact: true }).fill(VAULT);
  await button(FROM_KIT.submit.open).click();
  const backups = page.getByRole('region', { name: LOCATE.title });
  await backups.getByText(`found at ${drive}`).waitFor();
  await answerOpenDialogs(opened.app, second.folder);
  await button(LOCATE.button).click();
  await backups.getByText(`found at ${join(second.folder, 'moved')}`).waitFor();
  expect(await wholePage(page)).not.toContain(linesOf(sheets[0])[0]?.slice(0, 14));
  expect([...filesWith(second.data, SAMPLE_KEY), ...filesWith(second.data, VAULT), ...opened.complaints]).toEqual([]);
});

it('returns to the copy in the kit when the located backup fails its test', SLOW, async () => {
  await button(NOTES.stop).waitFor({ state: 'detached' });
  truncateSync(join(second.folder, 'moved', 'volume-2026-03-01.tar'), 515);
  await button(LOCATE.button).click();
  await button(NOTES.test).click();
  await page.getByText(NOTES.failed).waitFor();
  await button(NOTES.stop).waitFor({ state: 'detached' });
  await page.getByRole('region', { name: LOCATE.title }).getByText(`found at ${drive}`).waitFor();
  await page.getByText(NOTES.failed).scrollIntoViewIfNeeded();
  await look('2-failed-copy');
});

it('asks for the passphrase after a restart, and then tests the copy in the kit', SLOW, async () => {
  await opened.close();
  rmSync(join(second.folder, 'moved'), { recursive: true });
  await launch(second.data);
  await button('Shop').click();
  const row = page.locator('.prerequisites > li').filter({ has: page.getByRole('heading', { name: 'Backups' }) });
  await look('3-restarted');
  await row.getByRole('button', { name: PREREQUISITES.check.backups }).click();
  await credentialPrompt(page).waitFor();
  await look('4-prompt');
  await page.keyboard.press('Escape');
  await page.getByText('The checks that need it did not run.').waitFor();
  await look('5-cancelled');
  await row.getByRole('button', { name: PREREQUISITES.check.backups }).click();
  await answerCredentialPrompt(page, VAULT);
  await row
    .getByText(/recovery kit/u)
    .first()
    .waitFor();
  await look('6-tested');
  expect(await page.locator('main').innerText()).not.toMatch(/is missing|is locked/u);
  expect(opened.complaints).toEqual([]);
});
