/** Creates a runbook from five answers and edits it, all in the window. */
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { NEW_RUNBOOK_QUESTIONS } from '../../electron/contract/new-runbook.ts';
import { ROOT } from '../../scripts/places.mjs';
import { EDITOR, NEW } from '../../renderer/src/screens/editor/texts.ts';
import { ADD, RUNBOOKS, TEMPLATES } from '../../renderer/src/screens/runbooks/texts.ts';
import { goAnywhere, tabTo, typeHere } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { SEARCH } from '../../renderer/src/app/texts.ts';
import { HOME } from '../../renderer/src/screens/home/texts.ts';
import { goTo } from '../support/go-to.ts';
import { enterToHide, enterToShow, pressToShow } from '../support/press-once.ts';

const folder = mkdtempSync(join(tmpdir(), 'blackstart-editor-'));
let opened: LaunchedConsole;
let page: Page;
const source = () => page.getByLabel(EDITOR.text);
const button = (name: string) => page.getByRole('button', { name, disabled: false }).first();

beforeAll(async () => {
  opened = await launchConsole({ dataDir: join(folder, 'data') });
  page = opened.page;
  await page.locator('[data-primary]').waitFor();
});
afterAll(async () => {
  await opened.close();
  rmSync(folder, { recursive: true, force: true });
});

async function look(name: string): Promise<void> {
  await takePictures(opened, join(ROOT, 'screenshots', 'editor'), name);
  await expectAccessible(page, name);
}

async function willChoose(name: string): Promise<string> {
  await opened.app.evaluate(
    (electron, filePath) => {
      electron.dialog.showOpenDialog = () => Promise.resolve({ canceled: false, filePaths: [filePath] });
      electron.dialog.showSaveDialog = () => Promise.resolve({ canceled: false, filePath });
    },
    join(folder, name),
  );
  return join(folder, name);
}

it('creates a runbook from five answers, and edits the original with inline errors', async () => {
  const file = await willChoose('wiki.runbook.md');
  await goAnywhere(page, SEARCH.addRunbook);
  await page.getByRole('button', { name: RUNBOOKS.create }).waitFor();
  await pressToShow(page, 'n', page.getByText(NEW.detail));
  for (const { question, example } of NEW_RUNBOOK_QUESTIONS) {
    await tabTo(page, page.getByLabel(question));
    await page.keyboard.insertText(example);
  }
  await page.getByRole('heading', { name: 'Notify the support team' }).waitFor();
  await look('new');
  await enterToShow(page, page.getByLabel(ADD.sign));
  await typeHere(page, 'Kim Lee');
  await button(ADD.words.add.unsigned).click();
  await page.locator('.dialog').waitFor({ state: 'detached' });
  await button('Restore the wiki').click();
  await page.locator('.runbook-head').getByRole('button', { name: RUNBOOKS.edit }).waitFor();
  await pressToShow(page, 'e', source());
  await source().fill(readFileSync(file, 'utf8').replace('kind: notify', 'kind: otify'));
  await button('Error on line').click();
  expect(await page.locator('[data-severity=error] span').textContent()).toBe('kind: otify');
  await look('error');
  await page.keyboard.type('n');
  await page.keyboard.press('End');
  await page.keyboard.type('\n# checked');
  await page.getByText(EDITOR.noProblems).waitFor();
  await page.keyboard.press('Control+s');
  await page.getByText(EDITOR.state(file, true), { exact: true }).waitFor();
  expect(readFileSync(file, 'utf8')).toContain('kind: notify\n# checked');
  appendFileSync(file, 'By somebody else.\n');
  await page.keyboard.type('!');
  await page.keyboard.press('Control+s');
  await page.getByText('has changed since you opened it').waitFor();
  await source().fill(`${readFileSync(file, 'utf8')}\n### Call Kim\n\nShe has the key.\n`);
  await button('"Call Kim" is only text').waitFor();
});

it('starts from a template, whose file stays visible and removable when it breaks or disappears', async () => {
  await goAnywhere(page, SEARCH.addRunbook);
  const file = join(await willChoose('cache'), 'redis-recovery.runbook.md');
  await button(TEMPLATES.named('redis')).click();
  await page.getByText(ADD.link.label).click();
  await button(ADD.words.add.unsigned).click();
  await page.getByRole('heading', { level: 1, name: 'Redis' }).waitFor();
  writeFileSync(file, readFileSync(file, 'utf8').replace('kind: ', 'kind: x'));
  await page.evaluate(() => window.dispatchEvent(new Event('focus')));
  await button('Edit redis-recovery.runbook.md').waitFor();
  rmSync(file);
  await goTo(page, 'Systems');
  await button(HOME.viewErrors).click();
  await page.getByRole('cell', { name: 'no longer exists' }).waitFor();
  await look('missing');
  await button('Remove redis').click();
  await page.getByLabel('Your name').fill('Kim Lee');
  await enterToHide(page, page.locator('.dialog'));
  await page.getByRole('heading', { name: RUNBOOKS.add }).waitFor();
});
