/** Adds, corrects, signs, reads and removes a user's runbook in a single window session. */
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { FIELDS, SIGNATURE_LABELS } from '../../renderer/src/components/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { DRIVE } from '../../renderer/src/screens/kit/texts.ts';
import { ENROL } from '../../renderer/src/screens/people/texts.ts';
import { ADD, RUNBOOKS, SUMMARY } from '../../renderer/src/screens/runbooks/texts.ts';
import { goAnywhere, tabTo, typeHere } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { goToRunbook } from '../support/go-to.ts';
import { FROM_KIT } from '../../renderer/src/screens/recover-from-kit/texts.ts';
import { enterToHide, enterToShow } from '../support/press-once.ts';

const folder = mkdtempSync(join(tmpdir(), 'blackstart-add-'));
const file = join(folder, 'kit', 'runbooks', 'wiki.runbook.md');
let opened: LaunchedConsole;
let page: Page;
const dialog = () => page.locator('.dialog');
const added = () => page.getByRole('region', { name: RUNBOOKS.title });
const submit = () => enterToHide(page, dialog());
const comeBack = () => page.evaluate(() => window.dispatchEvent(new Event('focus')));

beforeAll(async () => {
  cpSync(join(ROOT, 'docs/examples/wiki'), join(folder, 'kit', 'runbooks'), { recursive: true });
  opened = await launchConsole({ dataDir: join(folder, 'data') });
  page = opened.page;
  await page.locator('[data-primary]').waitFor();
});
afterAll(async () => {
  await opened.close();
  rmSync(folder, { recursive: true, force: true });
});

async function look(name: string): Promise<void> {
  await takePictures(opened, join(ROOT, 'screenshots', 'add-runbook'), name);
  await expectAccessible(page, name);
}

async function tick(label: string): Promise<void> {
  await tabTo(page, page.getByLabel(label));
  await page.keyboard.press('Space');
}

async function willChoose(path: string): Promise<void> {
  await opened.app.evaluate((electron, chosen) => {
    electron.dialog.showOpenDialog = () => Promise.resolve({ canceled: false, filePaths: [chosen] });
  }, path);
}

it('a file that is dropped on Home shows its error, and is added and signed once it is corrected', async () => {
  const right = readFileSync(file, 'utf8').replace('scratch:', 'roles: { operator: {}, wiki-owner: {} }\nscratch:');
  writeFileSync(file, right.replace('kind: manual', 'kind: manaul'));
  const devtools = await page.context().newCDPSession(page);
  for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
    await devtools.send('Input.dispatchDragEvent', {
      type,
      x: 600,
      y: 400,
      data: { items: [], files: [file], dragOperationsMask: 1 },
    });
  await dialog().getByText('kind: manaul', { exact: true }).waitFor();
  await look('error');
  writeFileSync(file, right);
  await comeBack();
  await typeHere(page, 'Kim Lee');
  await tick(ADD.sign);
  await look('add');
  await submit();
  await added().getByText('Signed', { exact: true }).waitFor();
  await look('added');
});

it('never signs a text that changed after it was confirmed', async () => {
  await added()
    .getByRole('button', { name: /^Update/u })
    .press('Enter');
  await expect.poll(() => dialog().getByLabel(FIELDS.yourName).inputValue()).toBe('Kim Lee');
  await tick(ADD.sign);
  appendFileSync(file, '\nOne more sentence.\n');
  await enterToShow(page, dialog().getByText('The files have changed'));
  await comeBack();
  await dialog().getByText('Changed: wiki.runbook.md.').waitFor();
  await dialog().getByText(ADD.needTrust).waitFor();
  await dialog().getByRole('button', { name: ADD.words.update.unsigned }).press('Enter');
  await added().getByText(SIGNATURE_LABELS.unsigned.word).waitFor();
  await look('unsigned');
});

it('the runbook begins with a summary', async () => {
  await page.getByRole('button', { name: 'Restore the wiki', exact: true }).press('Enter');
  const summary = page.getByRole('region', { name: SUMMARY.title });
  expect(await summary.innerText()).toMatch(/Latest backup can be restored.*Restore \(irreversible\)\s+1–3/su);
  await look('runbook');
});

it('the top bar is reachable again after zooming in, scrolling and zooming out', async () => {
  await goAnywhere(page, 'Recovery kit');
  await page.getByRole('region', { name: DRIVE.title }).waitFor();
  for (const factor of [2, 1]) {
    await opened.app.evaluate(
      ({ BrowserWindow }, to) => BrowserWindow.getAllWindows()[0]?.webContents.setZoomFactor(to),
      factor,
    );
    await expect.poll(() => page.evaluate('innerWidth')).toBe(1280 / factor);
    if (factor === 2) expect(await page.evaluate('scrollTo(0, 200), scrollY')).toBe(200);
  }
  expect(await page.evaluate('scrollY')).toBe(0);
});

it('offers the roles of the runbooks for a new person, and warns of another one', async () => {
  await goAnywhere(page, 'People');
  await enterToShow(page, dialog());
  await dialog().getByRole('checkbox', { name: 'wiki-owner' }).waitFor();
  await dialog().getByLabel(ENROL.otherRoles).fill('wiki-onwer');
  await dialog()
    .getByText(ENROL.unused(['wiki-onwer']))
    .waitFor();
  await look('roles');
  await page.keyboard.press('Escape');
});

it('is removed again', async () => {
  await goToRunbook(page, 'Restore the wiki');
  await page.getByRole('button', { name: /^Remove/u }).press('Enter');
  await typeHere(page, 'Kim Lee');
  await submit();
  await page.getByRole('button', { name: 'Restore the wiki', exact: true }).waitFor({ state: 'detached' });
});

it('an unsigned folder is not imported as a kit, but its runbooks can be added', async () => {
  await willChoose(join(folder, 'kit'));
  await goAnywhere(page, 'Recovery kit');
  await page.getByRole('button', { name: FROM_KIT.button }).click();
  await page.getByRole('button', { name: FROM_KIT.onlyRunbooks }).waitFor();
  await look('kit-unsigned');
});
