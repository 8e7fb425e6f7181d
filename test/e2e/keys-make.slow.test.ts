// @needs poppler, restic, ssss
/**
 * Tests creating a key escrow in the real window: printing, reading back by typing and from photos, finishing after a
 * restart, and splitting again.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { OLD_SHEETS_STILL_WORK } from '../../electron/contract/share-sheets.ts';
import { sheetContent } from '../../electron/engine/keys/sheet/sheet-content.ts';
import { sheetsAsHtml } from '../../electron/engine/keys/sheet/sheet-html.ts';
import { splitKey } from '../../electron/engine/keys/sheet/split-key.ts';
import { describeStockRestore } from '../../electron/engine/restore/staging/sheet-instructions.ts';
import {
  CHOOSE_KEY,
  MAKE,
  NEW_KEY,
  PEOPLE,
  PRINT,
  PROVE,
  READ,
  WIZARD_STEPS,
} from '../../renderer/src/screens/keys/create/texts.ts';
import { SHEET } from '../../renderer/src/screens/keys/sheet/texts.ts';
import { CALENDAR, EXERCISES } from '../../renderer/src/screens/exercises/texts.ts';
import { CANCEL, CEREMONY } from '../../renderer/src/screens/keys/ceremony/texts.ts';
import { REVOKE, START_CEREMONY } from '../../renderer/src/screens/keys/dialogs/texts.ts';
import { CUSTODIANS, KEYS_HEAD, REMEDIES } from '../../renderer/src/screens/keys/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { answerSaveDialogs, launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { assignCustodians, linesOfPdf, saveSheets, selectSheets, typeSheetLines } from '../support/drive-sheets.ts';
import { goTo } from '../support/go-to.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { photograph, resticRepository } from '../support/paper-sheets.ts';
import { filesWith, wholePage } from '../support/secret-traces.ts';

const pictures = join(ROOT, 'screenshots', 'escrow-make');
const PASSWORD = 'copper lantern harbour tide';
const NAMES = ['Nina Vogt', 'Tomas Berg', 'Aylin Kaya', 'Jonas Reuter', 'Mira Sandoval'];

describe('creating an escrow', { timeout: 600_000 }, () => {
  let folder: string;
  let repository: string;
  let opened: LaunchedConsole;
  let page: Page;
  const at = (name: string): string => join(folder, name);
  const button = (name: string) => page.getByRole('button', { name }).last();
  const heading = (name: string) => page.getByRole('heading', { name, level: 1 }).waitFor();
  const look = async (name: string): Promise<void> => {
    await takePictures(opened, pictures, name);
    await expectAccessible(page, name, { iframes: false });
  };
  const start = async (): Promise<void> => {
    opened = await launchConsole({ dataDir: at('data') });
    page = opened.page;
    page.setDefaultTimeout(45_000);
    await answerSaveDialogs(opened.app, folder);
    await page.locator('.bar').waitFor();
    await goTo(page, MAKE.keys);
  };
  const linesOf = (x: number) => linesOfPdf(at('workshop-sheets.pdf'), x);

  beforeAll(async () => {
    mkdirSync(pictures, { recursive: true });
    folder = mkdtempSync(join(tmpdir(), 'blackstart-make-'));
    repository = resticRepository(folder, PASSWORD);
    await start();
  });
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await page.screenshot({ path: join(pictures, `failed-${Date.now()}.png`) });
  });
  afterAll(async () => {
    await opened.close();
    rmSync(folder, { recursive: true, force: true });
  });

  it('fits the share sheet of a typical key on one A4 or Letter page', async () => {
    const restore = describeStockRestore({ at: repository }, null, 'passphrase');
    const facts = {
      id: 'workshop',
      title: 'Workshop’s backups',
      organisation: 'Nordkai Supplies',
      printedAt: 0,
      threshold: 3,
      people: NAMES,
      isReplacement: true,
      restore,
    };
    const pages: Record<string, number> = {};
    for (const [name, key] of Object.entries({ short: PASSWORD, long: 'x'.repeat(100), wrapped: 'Schlüssel' })) {
      const { shares, wrapped } = await splitKey(Buffer.from(key), 3, 5, { PATH: process.env['PATH'] ?? '' });
      writeFileSync(at('page.html'), sheetsAsHtml([sheetContent(facts, 4, { share: shares[3] ?? '', wrapped })]));
      for (const pageSize of ['A4', 'Letter'] as const) {
        const pdf = await opened.app.evaluate(
          async ({ BrowserWindow }, wanted) => {
            const window = new BrowserWindow({ show: false, webPreferences: { partition: 'a-browser' } });
            await window.loadURL(`data:text/html;base64,${wanted.html}`);
            const bytes = await window.webContents.printToPDF({ pageSize: wanted.pageSize });
            window.destroy();
            return bytes.toString('base64');
          },
          { html: readFileSync(at('page.html'), 'base64'), pageSize },
        );
        const path = join(pictures, `${name}-${pageSize}.pdf`);
        writeFileSync(path, pdf, 'base64');
        pages[`${name} ${pageSize}`] = Number(
          /Pages: +(\d+)/u.exec(execFileSync('pdfinfo', [path], { encoding: 'utf8' }))?.[1],
        );
      }
    }
    expect(Object.values(pages)).toEqual([1, 1, 1, 1, 2, 2]);
  });

  it('splits the passphrase of a restic repository among five people', async () => {
    await button(KEYS_HEAD.makeEscrow).click();
    await page.getByLabel(CHOOSE_KEY.backups.label, { exact: true }).fill(repository);
    await page.getByLabel(CHOOSE_KEY.id.label).fill('workshop');
    await page.getByLabel(CHOOSE_KEY.name.label).fill('Workshop’s backups');
    for (const label of [CHOOSE_KEY.passphrase, CHOOSE_KEY.repeat])
      await page.getByLabel(label, { exact: true }).fill(PASSWORD);
    await look('1-key');
    await button(CHOOSE_KEY.submit).click();
    await assignCustodians(page, NAMES, 3);
    await page.getByLabel(PEOPLE.location(1)).fill('Office safe');
    await page.getByLabel(PEOPLE.organisation.label).fill('Vogt Joinery');
    await look('3-people');
    await button(PEOPLE.submit).click();
    await heading(PRINT.title(5));
    await look('4-print');
    await saveSheets(page);
  });

  it('reads back two typed sheets, and leaves the others for later', async () => {
    await typeSheetLines(page, [...linesOf(2), ...linesOf(1)]);
    await expect.poll(() => page.getByText(READ.matches).count()).toBe(2);
    await button(MAKE.later).click();
    await button(KEYS_HEAD.finishEscrow).waitFor();
    await look('6-unfinished');
  });

  it('resumes from photos after a restart, and decrypts the backup', async () => {
    await opened.close();
    await start();
    await button(KEYS_HEAD.finishEscrow).click();
    const pdf = readFileSync(at('workshop-sheets.pdf'));
    const photos = [11, -33, 172].map((degrees, index) => photograph(pdf, index + 3, at(`${index + 3}.jpg`), degrees));
    await selectSheets(page, photos);
    await button(PROVE.submit(false)).click();
    await heading(PROVE.doneTitle);
    await look('8-finished');
    await button(MAKE.done).click();
    await heading('The recovery key is verified, and no check is overdue');
    for (const secret of [PASSWORD, linesOf(1)[0]?.replaceAll(' ', '').slice(0, 20) ?? ''])
      expect(filesWith(at('data'), secret)).toEqual([]);
  });

  it('counts a lost sheet and a leaver against the threshold', async () => {
    for (const [share, action] of [
      ['Share 2', CUSTODIANS.markLost],
      ['Share 5', CUSTODIANS.revokeCustodian],
    ] as const) {
      await button(share).click();
      await page.getByRole('menuitem', { name: action }).click();
      const dialog = page.getByRole('alertdialog');
      await dialog.getByLabel(REVOKE.reason).fill('Moved away');
      await dialog.getByLabel('Your name').fill('Kim Lee');
      await dialog.locator('[data-primary]').click();
      await dialog.waitFor({ state: 'detached' });
    }
    await page.getByText('2 of 5 shares are outside your control', { exact: false }).waitFor();
    await look('9-exposed');
  });

  it('starts the ceremony from the calendar, and does not wait for those two', async () => {
    await goTo(page, EXERCISES.title);
    await button(CALENDAR.export).click();
    await page.getByText('exercises.ics').waitFor();
    expect(readFileSync(at('exercises.ics'), 'utf8')).toContain('SUMMARY:Key ceremony: Workshop');
    await look('9-calendar');
    await page
      .getByRole('button', { name: /^Start: Key ceremony/u })
      .first()
      .click();
    const dialog = page.getByRole('dialog');
    await dialog
      .getByText(/from 3 shares and decrypts the oldest and latest restore points/u)
      .first()
      .waitFor();
    await dialog.getByText(/^This laptop is (?:offline|online)\.$/u).waitFor();
    const why = dialog.getByLabel(START_CEREMONY.whyOnline);
    if (await why.isVisible()) await why.fill('The test laptop cannot be cut off');
    await look('9-start');
    await dialog.locator('[data-primary]').click();
    await expect
      .poll(() => page.locator('.shares-list .st').allInnerTexts())
      .toEqual(['Waiting', 'Lost', 'Waiting', 'Waiting', 'Custodian left']);
    await look('9-ceremony');
    await button(CEREMONY.cancelCeremony).click();
    await page.getByLabel(CANCEL.reason).fill('Re-split first');
    await button(CANCEL.dialog.label).click();
  });

  it('re-splits the key from the warning, with a quorum of the old sheets, and keeps the details', async () => {
    await button(REMEDIES.reshare).click();
    await page.getByText(OLD_SHEETS_STILL_WORK).waitFor();
    await page.locator('[data-picker=sheets]').setInputFiles([at('3.jpg'), at('4.jpg')]);
    await page.getByText(SHEET.added(['3.jpg', '4.jpg'], 3)).waitFor();
    await typeSheetLines(page, linesOf(1));
    await look('10-split-again');
    await button(CHOOSE_KEY.submit).click();
    const labels = [PEOPLE.threshold, PEOPLE.sheet(1), PEOPLE.location(1), PEOPLE.sheet(5), PEOPLE.organisation.label];
    const values = await Promise.all(labels.map((label) => page.getByLabel(label).inputValue()));
    expect(values).toEqual(['3', NAMES[0], 'Office safe', '', 'Vogt Joinery']);
    await button(WIZARD_STEPS.sample).click();
    await page.locator('iframe').waitFor();
    await takePictures(opened, pictures, '11-sample');
    await button(PRINT.close).click();
    await button(MAKE.cancel).click();
  });

  it('shows a generated key once, and never stores it', async () => {
    await goTo(page, MAKE.keys);
    await page.getByRole('button', { name: KEYS_HEAD.change }).first().click();
    await page.getByRole('menuitem', { name: KEYS_HEAD.makeEscrow }).click();
    await page.getByLabel(CHOOSE_KEY.id.label).fill('shop');
    await page.getByRole('radio', { name: CHOOSE_KEY.sources.age }).check();
    await button(CHOOSE_KEY.submit).click();
    await assignCustodians(page, ['Nina Vogt'], 1);
    await button(PEOPLE.submit).click();
    await saveSheets(page);
    const key = await page.locator('.make-key').innerText();
    await look('13-new-key');
    writeFileSync(join(pictures, 'sealed.pdf'), readFileSync(at('shop-sheets.pdf')));
    await button(NEW_KEY.submit).click();
    await heading(READ.title);
    expect(await wholePage(page)).not.toContain(key);
    expect(filesWith(at('data'), key)).toEqual([]);
  });
});
