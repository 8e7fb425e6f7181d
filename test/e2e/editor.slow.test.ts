/** Imports a plan, corrects it and edits the saved runbook, all in the window. */
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { formatFence } from '../../electron/contract/editor/markdown-text.ts';
import { SIGNATURE_LABELS } from '../../renderer/src/components/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { CHECKLIST, COMMAND, FACTS, IMPORT, LEAVING, STEP_FORM } from '../../renderer/src/screens/editor/texts.ts';
import { ADD, RUNBOOKS, TEMPLATES } from '../../renderer/src/screens/runbooks/texts.ts';
import { goAnywhere, tabTo } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { SEARCH } from '../../renderer/src/app/texts.ts';
import { HOME } from '../../renderer/src/screens/home/texts.ts';
import { goTo } from '../support/go-to.ts';
import { enterToHide, pressToShow } from '../support/press-once.ts';
import { USES } from '../../electron/contract/uses.ts';

const folder = mkdtempSync(join(tmpdir(), 'blackstart-editor-'));
let opened: LaunchedConsole;
let page: Page;
const button = (name: string) => page.getByRole('button', { name, disabled: false }).first();

beforeAll(async () => {
  opened = await launchConsole({ dataDir: join(folder, 'data'), env: { HOME: folder } });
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
    },
    join(folder, name),
  );
  return join(folder, name);
}

const sh = (command: string): string => formatFence('sh', command);

const PLAN = `# Ledger recovery

RTO: 3 hours. We hold a drill every quarter.

## Database lost

Use this procedure if the primary does not answer for 10 minutes.

| Action | Owner | Time |
|---|---|---|
| Declare the incident | Duty manager | 5 min |
| Agree to the restore | Head of IT | 10 min |

## Restore

List the backups, and note the ID of the latest.

${sh('dbctl backups list --env production')}

Restore it.

${sh('dbctl restore --backup nightly --env production')}

The regulator must be told within one hour.

## Afterwards

1. Sign in, and open yesterday's invoices.
2. Tell the customers that the service is back.
`;

const checklist = () => page.getByRole('group', { name: CHECKLIST.title });
const titles = () => checklist().locator('.checklist-title').allTextContents();
const stepField = (label: string) => checklist().getByLabel(label, { exact: true });

async function press(...keys: string[]): Promise<void> {
  for (const key of keys) await page.keyboard.press(key);
}

async function saveAndExpectSigned(): Promise<string> {
  await pressToShow(page, 'Control+s', page.locator('.runbook-head'));
  await page.locator('.runbook-table').getByText(SIGNATURE_LABELS.signed.word, { exact: true }).waitFor();
  const [file = ''] = globSync(join(folder, 'runbooks', '*', '*.runbook.md'));
  return readFileSync(file, 'utf8');
}

it('imports a plan, corrects it by keyboard, and signs it again after an edit', { timeout: 240_000 }, async () => {
  await button(USES.plan.action).click();
  await page.getByLabel(IMPORT.label).fill(PLAN);
  await look('paste');
  await button(IMPORT.next).click();
  await expect.poll(titles).toHaveLength(6);
  expect(await page.getByLabel(FACTS.rto.label).inputValue()).toBe('3 h');

  await press('ArrowRight', 'ArrowDown', 'ArrowDown', '3', 'ArrowDown', 'ArrowDown');
  await tabTo(page, stepField(COMMAND.live));
  const left = Array.from(' --env production', () => 'ArrowLeft');
  await press('Control+End', ...left, ...Array.from('nightly', () => 'Shift+ArrowLeft'), 'Control+b');
  expect(await stepField(COMMAND.live).inputValue()).toBe('dbctl restore --backup <backup> --env production');
  await tabTo(page, stepField(COMMAND.rehearsal));
  await page.keyboard.type('echo restore <backup> --env staging');
  await tabTo(page, page.getByLabel(COMMAND.secretBlank('backup')));
  await press('Space', 'Escape');
  await look('step');

  await press('ArrowLeft', 'ArrowDown', 's', 'ArrowDown', 't');
  await expect.poll(titles).toHaveLength(5);
  await press('Control+z', 'Control+z', 'Control+Shift+z', 'ArrowDown', '6', 'v');
  await expect.poll(titles).toHaveLength(7);
  await press('Control+h');
  await enterToHide(page, page.getByRole('alertdialog', { name: LEAVING.title }));
  const asked = await opened.app.evaluate(({ BrowserWindow, dialog }) => {
    let count = 0;
    // The first button keeps the window open.
    dialog.showMessageBoxSync = () => count++;
    BrowserWindow.getAllWindows()[0]?.close();
    return count;
  });
  expect(asked).toBe(1);
  await page.getByLabel('Your name').fill('Kim Lee');
  const saved = await saveAndExpectSigned();
  for (const text of ['kind: approve', 'is_health_check: true', 'restores_service: true', 'Use this procedure'])
    expect(saved).toContain(text);
  expect(saved).toContain('secret: true');

  await pressToShow(page, 'e', checklist());
  await expect.poll(titles).toHaveLength(7);
  await press('n');
  await page.keyboard.type('Write the post-mortem');
  await tabTo(page, stepField(STEP_FORM.planned));
  await page.keyboard.type('1:30');
  await page.keyboard.press('Control+s');
  await look('invalid-time');
  expect(await stepField(STEP_FORM.planned).getAttribute('aria-invalid')).toBe('true');
  await stepField(STEP_FORM.planned).fill('1,5 h');
  await look('saved');
  expect(await saveAndExpectSigned()).toMatch(/Write the post-mortem[^#]*budget: 90m/u);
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
  await button('Edit redis-recovery.runbook.md').click();
  await checklist().waitFor();
  await page.locator('.editor-foot .c-red').waitFor();
  await look('broken');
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
