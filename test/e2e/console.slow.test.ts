/** Tests the full app (real renderer, shell and engine) with an empty data folder. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { ROOT } from '../../scripts/places.mjs';
import { PLANNER } from '../../renderer/src/screens/exercises/plan/texts.ts';
import { ACTION_ITEMS } from '../../renderer/src/screens/action-items/texts.ts';
import { DRIVE } from '../../renderer/src/screens/kit/texts.ts';
import { KEYS_HEAD } from '../../renderer/src/screens/keys/texts.ts';
import { KEYS } from '../../renderer/src/screens/audit-log/texts.ts';
import { REPORTS } from '../../renderer/src/screens/reports/texts.ts';
import { EXAMPLE_DEMO } from '../../renderer/src/screens/demo/texts.ts';
import { goTo } from '../support/go-to.ts';
import { primaryLabel } from '../support/drive-console.ts';
import { EXAMPLES } from '../../renderer/src/screens/home/texts.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'blackstart-console-'));
let opened: LaunchedConsole;

beforeAll(async () => {
  opened = await launchConsole({ dataDir });
});
afterAll(async () => {
  await opened.close();
  rmSync(dataDir, { recursive: true, force: true });
});

it('opens on an empty data folder, and binds Enter to the demo', async () => {
  await expect.poll(() => primaryLabel(opened.page)).toMatch(/^Run the demo/u);
  await takePictures(opened, join(ROOT, 'screenshots'), 'first-start');
  await expectAccessible(opened.page, 'first launch');
  expect(opened.complaints).toEqual([]);
});

it('describes the five examples, opens one on its demo, and lists its runbooks', async () => {
  const { page } = opened;
  const tiles = page.locator('.example-section .tile');
  await page.getByRole('button', { name: EXAMPLES.show, exact: true }).press('Enter');
  await tiles.first().waitFor();
  expect(await tiles.locator('h3').allTextContents()).toEqual(['Kravn', 'AKKO', 'Kredete', 'Ampora', 'Veza']);
  for (const text of await tiles.locator('h3 + p').allTextContents()) expect(text).toMatch(/\w\.$/u);
  await page.getByRole('button', { name: 'AKKO', exact: true }).press('Enter');
  await page.getByRole('heading', { level: 1, name: EXAMPLE_DEMO.title('AKKO') }).waitFor();
  await page.getByRole('button', { name: EXAMPLE_DEMO.runbooks }).press('Enter');
  await page.getByRole('heading', { level: 1, name: 'AKKO', exact: true }).waitFor();
  await page
    .getByRole('region', { name: 'Runbooks' })
    .getByRole('button', { name: /^Drill 1/u })
    .press('Enter');
  await page.getByRole('heading', { level: 2, name: /^Drill 1/u }).waitFor();
  expect(await page.locator('.rail [aria-current=page]').textContent()).toBe('Systems');
});

it.each([
  ['Exercises', PLANNER.detail],
  ['Keys', KEYS_HEAD.noKey],
  ['Reports', REPORTS.introduction],
  ['Settings', KEYS.signingKey],
  ['Action items', ACTION_ITEMS.noneOpen.title],
  ['Recovery kit', DRIVE.about],
])('keeps the examples out of %s', async (name, onceLoaded) => {
  const { page } = opened;
  await goTo(page, name);
  await page.locator('main', { hasText: onceLoaded }).waitFor();
  await expectAccessible(page, name);
  await takePictures(opened, join(ROOT, 'screenshots'), `first-start-${name.toLowerCase().replace(' ', '-')}`);
  expect(await page.locator('main').textContent()).not.toMatch(/akko|ampora|kravn|kredete|veza/iu);
});
