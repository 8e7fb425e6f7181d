/** Tests the full app (real renderer, shell and engine) with an empty data folder. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { launchConsole, until, type LaunchedConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { ROOT } from '../../scripts/places.mjs';
import { PLANNER } from '../../renderer/src/screens/drills/plan/texts.ts';
import { ACTION_ITEMS } from '../../renderer/src/screens/findings/texts.ts';
import { BOARD } from '../../renderer/src/screens/kit/texts.ts';
import { PEOPLE } from '../../renderer/src/screens/people/texts.ts';
import { ESCROW_HEAD } from '../../renderer/src/screens/escrow/texts.ts';
import { KEYS } from '../../renderer/src/screens/record/texts.ts';
import { REPORTS } from '../../renderer/src/screens/reports/texts.ts';
import { goTo } from '../support/go-to.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'blackstart-console-'));
let opened: LaunchedConsole;

beforeAll(async () => {
  opened = await launchConsole({ dataDir });
});
afterAll(async () => {
  await opened.close();
  rmSync(dataDir, { recursive: true, force: true });
});

it('opens on an empty data folder and offers the demo', async () => {
  await until(opened.page, 'document.body.innerText.includes("Run the demo")', 30_000);
  await takePictures(opened, join(ROOT, 'screenshots'), 'first-start');
  expect(opened.complaints).toEqual([]);
});

it.each([
  ['Exercises', PLANNER.detail],
  ['Keys', ESCROW_HEAD.noKey],
  ['Reports', REPORTS.count(0, 0)],
  ['Settings', KEYS.signingKey],
  ['Action items', ACTION_ITEMS.noneOpen.title],
  ['People', PEOPLE.enrolled(0)],
  ['Recovery kit', BOARD.subtitle],
])('keeps the examples out of %s', async (name, onceLoaded) => {
  const { page } = opened;
  await goTo(page, name);
  await page.locator('main', { hasText: onceLoaded }).waitFor();
  await expectAccessible(page, name);
  await takePictures(opened, join(ROOT, 'screenshots'), `first-start-${name.toLowerCase().replace(' ', '-')}`);
  expect(await page.locator('main').textContent()).not.toMatch(/akko|ampora|kravn|kredete|veza/iu);
});
