/**
 * Tests starting a tabletop exercise from the start page in the real window, and editing, saving and opening a
 * scenario.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { CHOICE, EDITOR, FACTS, INVITE, PLANNER, PREVIEW } from '../../renderer/src/screens/exercises/plan/texts.ts';
import { INJECT_FORM } from '../../renderer/src/screens/tabletop/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { answerSaveDialogs, launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { goTo } from '../support/go-to.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { enterToShow } from '../support/press-once.ts';

const here = commandFolder();
const pictures = join(ROOT, 'screenshots', 'plan-tabletop');
let opened: LaunchedConsole;
let page: Page;
let dialog: Locator;
let preview: Locator;

beforeAll(async () => {
  mkdirSync(pictures, { recursive: true });
  mkdirSync(join(here.data, 'runbooks'), { recursive: true });
  const step = wikiStep('restore', 'kind: run\nrun: ["true"]\nrestores_service: true\nmodes: { rehearsal: run }');
  for (const system of ['accounts', 'shop'])
    here.write(`data/runbooks/${system}.runbook.md`, wikiRunbook(`## Work\n${step}`).replaceAll('wiki', system));
  await here.run('rehearse', 'accounts-restore', '--operator', 'Nina Vogt');
  opened = await launchConsole({ dataDir: here.data });
  page = opened.page;
  dialog = page.getByRole('dialog');
  preview = page.getByRole('region', { name: PREVIEW.region });
  await answerSaveDialogs(opened.app, here.folder);
});
afterAll(async () => {
  await opened.close();
  here.remove();
});

const click = (name: string) => page.getByRole('button', { name }).click();
async function look(name: string): Promise<void> {
  await takePictures(opened, pictures, name);
  await expectAccessible(page, name);
}

it('asks for a fact, edits story and injects, and saves and opens the file', async () => {
  await goTo(page, 'Exercises');
  await preview.waitFor();
  await look('exercises');
  await page.getByRole('radio', { name: /^Supplier outage/u }).check();
  await click(PREVIEW.add);
  await dialog.getByLabel(FACTS.fields.supplier, { exact: true }).fill('Kistwerk <b>');
  await look('facts');
  await click(FACTS.submit);
  await preview.locator('mark', { hasText: 'Kistwerk <b>' }).waitFor();

  await click(PREVIEW.edit);
  await dialog.getByLabel(EDITOR.fields.story).fill('Friday. {{suplier}} is gone.');
  await click(EDITOR.submit);
  await dialog.getByText('Did you mean "supplier"?').waitFor();
  await dialog.getByLabel(EDITOR.fields.story).fill('Friday. {{supplier}} is gone.');
  await look('editor');
  await page.keyboard.press('Escape');
  await click(PREVIEW.edit);
  await click(EDITOR.add);
  await dialog.getByLabel(INJECT_FORM.title, { exact: true }).fill('The bank calls');
  await dialog.getByLabel(INJECT_FORM.time.label, { exact: true }).fill('5');
  await look('editor-inject');
  await click(EDITOR.submit);
  await preview.getByText('Friday. Kistwerk <b> is gone.').waitFor();
  expect(await preview.getByRole('listitem').nth(1).innerText()).toMatch(/^5 min\s+The bank calls/u);

  await preview.getByRole('button', { name: 'More' }).click();
  await page.getByRole('menuitem', { name: PREVIEW.saveAs }).click();
  const file = join(here.folder, 'supplier-down.scenario.md');
  await preview.getByText(file).waitFor();
  const text = readFileSync(file, 'utf8');
  expect(text).toContain('## 5 min: The bank calls');
  expect(text).not.toContain('Kistwerk');
  writeFileSync(file, text.replace('Supplier outage', 'From a friend'));
  await opened.app.evaluate(({ dialog: shell }, path) => {
    shell.showOpenDialog = () => Promise.resolve({ canceled: false, filePaths: [path] });
  }, file);
  await click(CHOICE.open);
  await preview.getByRole('heading', { name: 'From a friend, 60 min' }).waitFor();

  await click(PLANNER.plan);
  await click(INVITE.handout);
  await expect.poll(() => existsSync(join(here.folder, 'supplier-down-2-handout.pdf'))).toBe(true);
  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'detached' });
  await page.getByRole('radio', { name: /^Ransomware/u }).check();
  await click(PLANNER.plan);
  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'detached' });
});

it('gets from the start page to a running clock with three presses and the names', async () => {
  await goTo(page, 'Systems');
  await goTo(page, 'Exercises');
  await preview.locator('mark', { hasText: 'Accounts and Shop' }).waitFor();
  await enterToShow(page, dialog);
  await dialog.getByLabel(INVITE.facilitator).fill('Jonas Reuter');
  await dialog.getByLabel(INVITE.people).fill('Aylin Kaya, management\nPaul Okafor, legal\nMira Sandoval');
  await click(INVITE.invite('Nina Vogt'));
  await look('invite');
  expect((await here.run('runs')).stdout).not.toContain('tabletop');
  await click(INVITE.start);
  await expect.poll(() => page.locator('.clocks').innerText()).toMatch(/0:00:0[1-9]/u);
  await page.getByText('Nina Vogt').first().waitFor();
  await look('running');
});
