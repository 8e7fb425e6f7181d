// @needs poppler, ssss
/** One window prints key shares and creates a kit. A second one imports it and opens it with three sheets. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { IMAGES_NOT_ENCRYPTED } from '../../electron/contract/kit.ts';
import { FIELDS } from '../../renderer/src/components/texts.ts';
import {
  CHOOSE_KEY,
  COUNT,
  LINES,
  PEOPLE,
  PRINT,
  PROVE,
  QUORUM,
  READ,
} from '../../renderer/src/screens/escrow/make/texts.ts';
import { FIRST_STEPS, GET_STARTED } from '../../renderer/src/screens/home/texts.ts';
import { IMPORT, KIT, OPEN, PACK, PACKED, STATUS, TRUST } from '../../renderer/src/screens/kit/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { sampleShop, sampleShopFiles } from '../engine/rebuild/sample-shop.ts';
import { commandFolder } from '../support/command-folder.ts';
import { enterUntil, tabTo } from '../support/drive-console.ts';
import { answerSaveDialogs, launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { press, write } from '../support/fill-in.ts';
import { goTo } from '../support/go-to.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { CUSTODIANS } from '../support/second-laptop.ts';
import { filesWith, wholePage } from '../support/secret-traces.ts';
import { SAMPLE_KEY, storeSnapshot } from '../support/snapshots.ts';

const SLOW = { timeout: 300_000 };
const PICTURES = join(ROOT, 'screenshots', 'second-laptop');
const VAULT = 'four unrelated words here';
const ENV = { BLACKSTART_CREDENTIALS: 'vault' };
const first = commandFolder({ ...ENV, VAULT });
const second = commandFolder();
const drive = join(second.folder, 'drive');
let opened: LaunchedConsole;
let page: Page;
let fingerprint: string[];

const dialog = () => page.getByRole('dialog').last();
const button = (name: string) => page.getByRole('button', { name }).last();
const enterTo = (title: string | RegExp) =>
  enterUntil(page, () => page.getByRole('heading', { name: title, level: 1 }).isVisible());
const step = (id: 'shares' | 'kit' | 'plan') => page.locator('.first-steps li', { hasText: FIRST_STEPS[id].title });
const expectDone = (id: 'shares' | 'kit' | 'plan', isDone: boolean) =>
  expect.poll(async () => (await step(id).innerText()).trim().endsWith(FIRST_STEPS.done)).toBe(isDone);

async function look(name: string): Promise<void> {
  await takePictures(opened, PICTURES, name);
  await expectAccessible(page, name, { iframes: false });
}

async function launch(dataDir: string): Promise<void> {
  opened = await launchConsole({ dataDir, env: ENV });
  page = opened.page;
  page.setDefaultTimeout(60_000);
  await page.locator('[data-primary]').waitFor();
}

function linesOf(x: number): { groups: string; check: string }[] {
  const pages = ['-f', String(x), '-l', String(x)];
  const text = execFileSync('pdftotext', ['-layout', ...pages, join(second.folder, 'snapshots-sheets.pdf'), '-']);
  return [...String(text).matchAll(/((?:[\da-f]{4} ){1,4}[\da-f]{4}) +([\da-f]{4})/gu)].map(
    ([, groups = '', check = '']) => ({ groups, check }),
  );
}

function sheetFile(x: number): string {
  const lines = linesOf(x).map(({ groups, check }, at) => `${at + 1}  ${groups}  ${check}`);
  return second.write(`sheet-${x}.txt`, [`Sheet ${x}`, ...lines].join('\n'));
}

beforeAll(async () => {
  mkdirSync(join(first.folder, 'shop'));
  const reading = await sampleShop();
  const volumes = reading.deployment.data.filter(({ kind }) => kind === 'volume');
  const backups = { volume: { at: '/mnt/nas/volume-*.tar' } };
  for (const [name, text] of Object.entries(sampleShopFiles(reading.deployment, { backups }, volumes)))
    first.write(join('shop', name), text);
  const key = ['blackstart/snapshot-key', '--value-file', first.write('key', SAMPLE_KEY)];
  await first.run('credentials', 'set', ...key, '--vault-passphrase-env', 'VAULT');
  await first.run('runbook', 'add', join(first.folder, 'shop'), '--link', '--sign');
  await storeSnapshot(first.data, reading);
  await launch(first.data);
  await answerSaveDialogs(opened.app, second.folder);
}, SLOW.timeout);

afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') await page.screenshot({ path: join(PICTURES, `failed-${task.id}.png`) });
});

afterAll(async () => {
  await opened.close();
  for (const laptop of [first, second]) laptop.remove();
});

it('prints the key that opens the kit, from the first steps', SLOW, async () => {
  await step('plan').scrollIntoViewIfNeeded();
  await look('1-first-steps');
  await press(page, step('shares').getByRole('button'));
  expect(await page.getByRole('radio', { name: CHOOSE_KEY.sources.snapshots }).isChecked()).toBe(true);
  await enterUntil(page, () => dialog().isVisible());
  await write(page, dialog().locator('input'), VAULT);
  await enterTo(COUNT.title);
  await enterTo(PEOPLE.title(5));
  for (const [index, name] of CUSTODIANS.entries()) await write(page, page.getByLabel(PEOPLE.sheet(index + 1)), name);
  await write(page, page.getByLabel(FIELDS.yourName), 'Nina');
  await enterUntil(page, () => button(PRINT.enrol).isVisible());
  await enterTo(READ.title('Nina', false, null));
  await page.getByRole('radio', { name: READ.scanIt }).press('Space');
  for (const [index, name] of CUSTODIANS.entries()) {
    await page.getByRole('heading', { name: READ.title(name, true, null) }).waitFor();
    await page.locator('[data-picker=sheet]').setInputFiles(sheetFile(index + 1));
  }
  await tabTo(page, button(PROVE.submit(false)));
  await enterTo(PROVE.doneTitle);
  await goTo(page, 'Systems');
  await expectDone('shares', true);
  await expectDone('kit', false);
});

it('creates a kit with one button, and says when it is out of date', SLOW, async () => {
  await press(page, step('kit').getByRole('button'));
  await write(page, dialog().getByLabel(PACK.folder.label, { exact: true }), first.data);
  await write(page, dialog().getByLabel(PACK.keptAt.label), 'Safe, room 2');
  await write(page, dialog().getByLabel(FIELDS.yourName), 'Nina');
  await enterUntil(page, () => dialog().getByText('overlaps with the data folder').isVisible());
  await write(page, dialog().getByLabel(PACK.folder.label, { exact: true }), drive);
  await look('2-create');
  await enterUntil(page, async () => !(await dialog().getByText(PACK.explanation).isVisible()));
  await dialog().getByText(PACKED.passOn).waitFor();
  fingerprint = await page.locator('.fingerprint li').allInnerTexts();
  expect.soft((await first.run('audit-log', 'key')).stdout.replace(/\s+/gu, ' ')).toContain(fingerprint.join(' '));
  for (const text of [IMAGES_NOT_ENCRYPTED, 'Shop: 1 snapshot', '3 of 5 share sheets', '/mnt/nas'])
    expect.soft(await dialog().innerText()).toContain(text);
  await look('3-created');
  await page.keyboard.press('Escape');
  await page.getByText(STATUS.current.word, { exact: true }).waitFor();
  await goTo(page, 'Systems');
  await expectDone('kit', true);

  appendFileSync(join(first.folder, 'shop', 'system.yaml'), '# Reviewed.\n');
  await page.evaluate(() => window.dispatchEvent(new Event('focus')));
  await goTo(page, 'Recovery kit');
  await page.getByText(STATUS.outdated.word, { exact: true }).waitFor();
  await look('4-outdated');
  await goTo(page, 'Systems');
  await expectDone('kit', false);
  await page.getByText('the files of shop changed').first().scrollIntoViewIfNeeded();
  await look('5-home-outdated');
  expect(opened.complaints).toEqual([]);
});

it('imports the kit on a fresh laptop, opens it with three sheets, and shows the same system', SLOW, async () => {
  await opened.close();
  await launch(second.data);
  await opened.app.evaluate((electron, path) => {
    electron.dialog.showOpenDialog = () => Promise.resolve({ canceled: false, filePaths: [path] });
  }, drive);
  await look('6-fresh');
  await press(page, button(GET_STARTED.kit.title));
  await dialog().getByText(TRUST.needComparison).waitFor();
  expect(await page.locator('.fingerprint li').allInnerTexts()).toEqual(fingerprint);
  await tabTo(page, dialog().getByLabel(TRUST.isSame));
  await page.keyboard.press('Space');
  await look('7-fingerprint');
  await enterUntil(page, () => dialog().getByLabel(IMPORT.who).isVisible());
  await write(page, dialog().getByLabel(IMPORT.who), 'Tomas');
  await enterTo(IMPORT.inPlace(1));
  await look('8-imported');
  await page.keyboard.press('Escape');
  await page.getByText(STATUS.locked.word, { exact: true }).waitFor();
  await goTo(page, 'Systems');
  await button(KIT.open).waitFor();
  await look('9-locked');
  await enterTo(OPEN.title(1));

  await page.locator('[data-picker=sheets]').setInputFiles([sheetFile(2), second.write('other.txt', 'Not a share')]);
  await press(page, button(QUORUM.type));
  for (const [index, { groups, check }] of linesOf(1).entries()) {
    await write(page, page.getByLabel(LINES.line(String(index + 1)), { exact: true }), groups);
    await write(page, page.getByLabel(LINES.checkOf(String(index + 1))), check);
  }
  await enterUntil(page, () => page.getByText('3 of 3 added').isVisible());
  await write(page, dialog().getByLabel(FIELDS.yourName), 'Tomas');
  await enterUntil(page, () => page.getByLabel(FIELDS.repeatPassphrase).isVisible());
  for (const label of [FIELDS.newPassphrase, FIELDS.repeatPassphrase])
    await write(page, dialog().getByLabel(label, { exact: true }), VAULT);
  await enterUntil(page, () => dialog().getByRole('alert').isVisible());
  expect.soft(await dialog().getByRole('alert').innerText()).toContain('other.txt');
  await look('10-wrong-share');
  await page.locator('[data-picker=sheets]').setInputFiles(sheetFile(5));
  await tabTo(page, dialog().getByLabel(FIELDS.yourName));
  await enterTo(OPEN.doneTitle(1));
  await look('11-opened');
  await enterUntil(page, () => page.locator('.homepage').isVisible());
  await page.getByRole('button', { name: 'Shop', exact: true }).first().waitFor();
  await page.getByText('Imported kit 1 was made').waitFor();
  expect(await button(KIT.open).count()).toBe(0);
  await look('12-same-systems');
  expect(await wholePage(page)).not.toContain(linesOf(1)[0]?.groups);
  expect([...filesWith(second.data, SAMPLE_KEY), ...opened.complaints]).toEqual([]);
});
