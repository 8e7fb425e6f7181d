// @needs poppler, ssss
/** Prints the sheets that open the kit, reads them back, verifies one, and holds a ceremony without bags. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ENROL } from '../../renderer/src/screens/people/texts.ts';
import { OPERATOR } from '../../renderer/src/screens/start/texts.ts';
import { CANCEL, CEREMONY, END, SIGN } from '../../renderer/src/screens/keys/ceremony/texts.ts';
import { START_CEREMONY } from '../../renderer/src/screens/keys/dialogs/texts.ts';
import { MAKE, PEOPLE, PROVE } from '../../renderer/src/screens/keys/create/texts.ts';
import { SHEET, VERIFY_SHEET } from '../../renderer/src/screens/keys/sheet/texts.ts';
import { HISTORY, KEYS_HEAD } from '../../renderer/src/screens/keys/texts.ts';
import { KIT } from '../../renderer/src/screens/kit/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import {
  assignCustodians,
  linesOfPdf,
  saveSheets,
  scanOfPdf,
  selectSheets,
  typeSheetLines,
} from '../support/drive-sheets.ts';
import { answerSaveDialogs, launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { goTo } from '../support/go-to.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { withTypo } from '../support/paper-sheets.ts';
import { filesWith, wholePage } from '../support/secret-traces.ts';
import { SAMPLE_KEY } from '../support/snapshots.ts';

const SLOW = { timeout: 180_000 };
const VAULT = 'four unrelated words here';
const ENV = { BLACKSTART_CREDENTIALS: 'vault' };
const cli = commandFolder({ ...ENV, VAULT });
const pdf = join(cli.folder, 'snapshots-sheets.pdf');
let opened: LaunchedConsole;
let page: Page;

const click = (name: string) => page.getByRole('button', { name }).last().click();
const heading = (name: string) => page.getByRole('heading', { name, level: 1 }).waitFor();

async function look(name: string): Promise<void> {
  await takePictures(opened, join(ROOT, 'screenshots', 'keys-sheets'), name);
  await expectAccessible(page, name, { iframes: false });
}

beforeAll(async () => {
  const key = ['blackstart/snapshot-key', '--value-file', cli.write('key', SAMPLE_KEY)];
  await cli.run('credentials', 'set', ...key, '--vault-passphrase-env', 'VAULT');
  const runbook = wikiRunbook(`## Work\n${wikiStep('told', 'kind: manual\nconfirm: Done')}`);
  await cli.run('runbook', 'add', cli.write('wiki.runbook.md', runbook));
  opened = await launchConsole({ dataDir: cli.data, env: ENV });
  page = opened.page;
  page.setDefaultTimeout(60_000);
  await answerSaveDialogs(opened.app, cli.folder);
  await page.locator('[data-primary]').waitFor();
}, SLOW.timeout);

afterAll(async () => {
  await opened.close();
  cli.remove();
});

it('prints one page per custodian, with the fingerprint of the kit', SLOW, async () => {
  await goTo(page, MAKE.kit);
  await click(KIT.printShares);
  await assignCustodians(page, ['Nina Vogt', 'Tomas Berg', 'Aylin Kaya'], 2);
  await look('custodians');
  await click(PEOPLE.submit);
  await page.getByRole('dialog').locator('input').fill(VAULT);
  await page.getByRole('dialog').locator('[data-primary]').click();
  await saveSheets(page);
  const printed = execFileSync('pdftotext', [pdf, '-'], { encoding: 'utf8' });
  const words = /Device key fingerprint: (.+)/u.exec(printed)?.[1] ?? 'no fingerprint';
  expect.soft((await cli.run('audit-log', 'key')).stdout.replace(/\s+/gu, ' ')).toContain(words);
  expect(printed.match(/\f/gu)).toHaveLength(3);
});

it('reads back typed and scanned sheets in any order, and tests the key', SLOW, async () => {
  const [first = '', second = '', third = '', ...rest] = linesOfPdf(pdf, 2);
  await typeSheetLines(page, [first, second, second]);
  await page.getByText(SHEET.repeated('3')).waitFor();
  await typeSheetLines(page, [withTypo(third)]);
  await page.getByText(SHEET.typo('3')).waitFor();
  await page.getByLabel(SHEET.show).check();
  expect(await page.locator('.sheet-entry input[type=text]').inputValue()).toBe(withTypo(third));
  await look('typo');
  await page.getByLabel(SHEET.show).uncheck();
  expect(await wholePage(page)).not.toContain(first);
  await typeSheetLines(page, [third, ...rest]);
  await selectSheets(page, [scanOfPdf(pdf, 3), cli.write('one.txt', linesOfPdf(pdf, 1).join('\n'))]);
  await heading(PROVE.doneTitle);
  await click(MAKE.done);
});

it('verifies a pasted sheet from the kit page, for that share only', SLOW, async () => {
  await click(VERIFY_SHEET.open);
  await opened.app.evaluate(({ clipboard }, text) => clipboard.writeText(text), linesOfPdf(pdf, 2).join('\n'));
  await page.getByRole('dialog').locator('input[type=password]').press('Control+v');
  await page.getByText(VERIFY_SHEET.matches(2, 'Tomas Berg')).waitFor();
  await look('verify');
  await click(VERIFY_SHEET.done);
  const record = (await cli.run('keys', 'record', 'last', '--json')).json();
  expect.soft(record).toMatchObject({ level: 'L1', quorum: null, deviations: [], shares: [{ x: 2 }] });
});

it('takes sheets in any order in a ceremony, without bags or witnesses', SLOW, async () => {
  await goTo(page, MAKE.keys);
  await click(KEYS_HEAD.startCeremony);
  expect(await page.locator('table.mx').count()).toBe(0);
  const dialog = page.getByRole('dialog');
  await dialog.getByText(/^This laptop is (?:offline|online)\.$/u).waitFor();
  const why = dialog.getByLabel(START_CEREMONY.whyOnline);
  if (await why.isVisible()) await why.fill('The test laptop cannot be cut off');
  await dialog
    .getByText(/reconstructs the key from 2 shares/u)
    .first()
    .waitFor();
  expect(await dialog.getByRole('radio').count()).toBe(0);
  expect(await dialog.innerText()).not.toMatch(/bag|witness/iu);
  await dialog.getByText(START_CEREMONY.noPeople).waitFor();
  await look('no-people');
  await click(START_CEREMONY.submit);
  await typeSheetLines(page, linesOfPdf(pdf, 3));
  await heading(END.sharesEntered(1, 1));
  await look('ceremony');
  await typeSheetLines(page, linesOfPdf(pdf, 1));
  for (const hasText of [END.rebuild(false), END.writeRecord])
    await page.locator('[data-primary]', { hasText }).click();
  await heading(END.recorded(false, []));
  expect(await page.locator('.track .step.done').allInnerTexts()).not.toContainEqual(expect.stringMatching(/sign/iu));
  await look('not-signed');
  expect(await page.locator('body').innerText()).not.toMatch(/bag|seal|skipped/iu);
  expect(filesWith(cli.data, linesOfPdf(pdf, 1).join('').replaceAll(' ', '').slice(0, 20))).toEqual([]);
});

it('makes the only person the operator, who can cancel the signing', SLOW, async () => {
  await click(END.finish(true));
  await click(KEYS_HEAD.startCeremony);
  await click(OPERATOR.enrolYourself);
  const enrolment = page.getByRole('dialog').last();
  await enrolment.getByLabel(ENROL.name, { exact: true }).fill('Nina Vogt');
  for (const field of await enrolment.locator('input[type=password]').all()) await field.fill(VAULT);
  await click(ENROL.submit('Nina Vogt'));
  await expect
    .poll(() => page.getByRole('combobox', { name: START_CEREMONY.whoRunsIt }).inputValue(), SLOW)
    .toBe('nina-vogt');
  const why = page.getByLabel(START_CEREMONY.whyOnline);
  if (await why.isVisible()) await why.fill('The test laptop cannot be cut off');
  await click(START_CEREMONY.submit);
  await typeSheetLines(page, linesOfPdf(pdf, 2));
  await heading(END.sharesEntered(1, 1));
  await typeSheetLines(page, linesOfPdf(pdf, 1));
  for (const hasText of [END.rebuild(false), END.writeRecord])
    await page.locator('[data-primary]', { hasText }).click();
  await heading(SIGN.head.title);
  await click(CEREMONY.cancelCeremony);
  await page.getByText(CANCEL.ofSigning).waitFor();
  await look('cancel-signing');
  await page.getByRole('alertdialog').locator('[data-primary]').click();
  await page.getByRole('button', { name: KEYS_HEAD.startCeremony }).waitFor();
  expect(await page.locator('table.history tbody tr').first().innerText()).toContain(HISTORY.notSigned);
});
