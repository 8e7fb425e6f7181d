// @needs sqlite3
/**
 * Tests that a secret entered for checks is reused across rounds and is discarded when the user or the window clears
 * it.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Locator, Page } from 'playwright';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { press, selectCheck, write } from '../support/fill-in.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { filesWith, sealedSample, wholePage } from '../support/secret-traces.ts';
import { TEXTS } from '../support/texts.ts';
import { goTo, goToChecks } from '../support/go-to.ts';
import { enterToHide } from '../support/press-once.ts';

const KEY = 'seven grey herons at the weir';
const dataDir = mkdtempSync(join(tmpdir(), 'blackstart-held-'));
let opened: LaunchedConsole;
let page: Page;
let row: Locator;

beforeAll(async () => {
  const book = join(dataDir, 'runbooks', 'live-lab');
  cpSync(fileURLToPath(new URL('../fixtures/live-lab', import.meta.url)), book, { recursive: true });
  writeFileSync(join(book, 'canary.txt'), sealedSample(KEY));
  await open();
});
afterAll(async () => {
  await opened.close();
  rmSync(dataDir, { recursive: true, force: true });
});

async function open(): Promise<void> {
  opened = await launchConsole({ dataDir });
  page = opened.page;
  row = page.getByRole('row', { name: /The key opens the vault/u });
  await page.getByRole('navigation', { name: 'Main' }).waitFor({ timeout: 30_000 });
  await look();
}

/** Navigates to the check that needs the key. */
async function look(): Promise<void> {
  await goToChecks(page, 'Bring the lock gates back');
  await page.getByRole('heading', { level: 1, name: 'Locks' }).waitFor();
  await selectCheck(page, 'The key opens the vault');
}

async function give(): Promise<void> {
  const dialog = page.getByRole('dialog');
  await press(page, page.getByRole('button', { name: 'Provide secret…' }));
  await dialog.waitFor();
  await write(page, dialog.getByRole('textbox'), KEY);
  await enterToHide(page, dialog);
  await page.getByText(`${TEXTS.secretsInMemory} vault_key`).waitFor();
}

/** Returns the number of results for this check in the audit log. */
function judgements(): number {
  return Number(
    execFileSync(
      'sqlite3',
      [
        '-readonly',
        join(dataDir, 'journal.sqlite'),
        `SELECT count(*) FROM entry WHERE CAST(bytes AS TEXT) LIKE '%"type":"check.result"%' AND CAST(bytes AS TEXT) LIKE '%"check":"vault-key"%'`,
      ],
      { encoding: 'utf8' },
    ),
  );
}

async function round(ends: string): Promise<void> {
  const before = judgements();
  await press(page, page.getByRole('button', { name: 'Run check', exact: true }));
  await expect.poll(judgements).toBe(before + 1);
  await row.getByText(ends).waitFor();
}

const forget = (): Locator => page.getByRole('button', { name: 'Clear secret' });

it('reuses a secret, shows that it is in memory, and clears it with a shortcut', async () => {
  await give();
  await round('This is only possible with the correct key');
  await round('This is only possible with the correct key');
  await takePictures(opened, join(ROOT, 'screenshots'), 'readiness-held');
  await expectAccessible(page, 'readiness-held', { iframes: false });
  await page.keyboard.press('f');
  await forget().waitFor({ state: 'detached' });
  await round('not available');
});

it('keeps a secret across screens, but not after the window is closed', async () => {
  await give();
  await goTo(page, 'Systems');
  await look();
  await forget().waitFor();
  expect((await wholePage(page)).includes(KEY)).toBe(false);
  await opened.close();
  await open();
  expect(await forget().isVisible()).toBe(false);
  await round('not available');
  expect(filesWith(dataDir, KEY)).toEqual([]);
});
