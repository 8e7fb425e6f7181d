/** Tests failure handling in the window: a corrupt backup, and an engine that is killed mid-run. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AxeBuilder } from '@axe-core/playwright';
import type { Page } from 'playwright';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { driveRun, DEMO_DRIVE_OPTIONS, primaryLabel, stepHeading, typeHere } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { enginePids } from '../support/engine-processes.ts';
import { TEXTS } from '../support/texts.ts';
import { CONTROLS } from '../../renderer/src/components/texts.ts';
import { CLOCKS } from '../../renderer/src/screens/run/texts.ts';
import { startPractice } from '../support/start-run.ts';
import { more } from '../support/fill-in.ts';
import { TOOLS } from '../../renderer/src/screens/run/unplanned/texts.ts';
import { awaitEnterReady, pressEnter } from '../support/press-once.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'blackstart-broken-'));
const pictures = join(ROOT, 'screenshots', 'broken');
let opened: LaunchedConsole;
let page: Page;
let intact: Buffer;

const backup = join(dataDir, 'first-drill', 'demo-shop', 'backup', 'shop.tar.age');

beforeAll(async () => {
  mkdirSync(pictures, { recursive: true });
  opened = await launchConsole({ dataDir });
  page = opened.page;
  await page.getByRole('heading', { name: TEXTS.nothingSetUp }).waitFor();
});
afterAll(async () => {
  await opened.close();
  rmSync(dataDir, { recursive: true, force: true });
});

describe('a corrupt backup', () => {
  it('halts the run at the failed check, and shows the likely cause and its fix', async () => {
    await startPractice(page);
    const bytes = readFileSync(backup);
    const at = bytes.length - 100;
    bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
    intact = readFileSync(backup);
    writeFileSync(backup, bytes);
    await driveRun(page, { passphrase: '', stopAt: /^Retry/u }, 60_000);
    expect(await page.locator('.verdict').textContent()).not.toBe('');
    expect(await page.locator('.sus').first().textContent()).toContain(
      'The backup file was corrupted after it was written',
    );
    expect(await page.locator('.sus .fix').first().textContent()).toContain('Get another copy of the backup');
    await page.getByText(CONTROLS.troubleshooting).press('Enter');
    await page.locator('.troubleshooting .prose').waitFor();
    await page.screenshot({ path: join(pictures, 'failed.png') });
    for (const theme of ['light', 'dark']) {
      await page.evaluate(`document.documentElement.dataset.theme = ${JSON.stringify(theme)}`);
      expect((await new AxeBuilder({ page }).setLegacyMode(true).analyze()).violations.map(({ id }) => id)).toEqual([]);
    }
  });

  it('stays halted, and continues only with a reason', async () => {
    writeFileSync(backup, intact);
    await page.keyboard.press('s');
    const dialog = page.getByRole('dialog');
    await dialog.waitFor();
    expect(await primaryLabel(page)).toContain('Skip step');
    await page.keyboard.press('Enter');
    expect(await dialog.isVisible()).toBe(true);
    await typeHere(page, 'Another copy is in place');
    await awaitEnterReady(page);
    await page.keyboard.press('Control+Enter');
    await dialog.waitFor({ state: 'hidden' });
    await more(page, TOOLS.runbook);
    await dialog.getByRole('listitem').filter({ hasText: 'Verify the backup' }).getByText('Skipped').waitFor();
    await page.keyboard.press('Escape');
  });
});

describe('an engine that is killed', () => {
  it('is shown as disconnected, restarts, and leaves the run ready to resume', async () => {
    await driveRun(page, { ...DEMO_DRIVE_OPTIONS, stopAt: /^Approve/u }, 60_000);
    const heading = await stepHeading(page);
    const [pid] = enginePids(dataDir);
    expect(pid).toBeDefined();
    process.kill(pid ?? 0, 'SIGKILL');
    await page
      .getByText(/background process (?:stopped|is starting)/u)
      .first()
      .waitFor();
    await page.screenshot({ path: join(pictures, 'engine-lost.png') });
    await page
      .getByText(/background process (?:stopped|is starting)/u)
      .first()
      .waitFor({ state: 'detached', timeout: 30_000 });
    await expect.poll(() => primaryLabel(page)).toContain(TEXTS.resumeRun);
    await page.screenshot({ path: join(pictures, 'interrupted.png') });
    await pressEnter(page);
    await expect.poll(() => primaryLabel(page)).toMatch(/^Approve/u);
    await expect.poll(() => stepHeading(page)).toBe(heading);
  });

  it('still completes the run', async () => {
    await driveRun(page, DEMO_DRIVE_OPTIONS, 120_000);
    await page.screenshot({ path: join(pictures, 'end.png') });
    expect(await page.getByRole('region', { name: 'Recovery time' }).textContent()).toContain(CLOCKS.recoveryTime);
    expect(await page.locator('.outcome h1').textContent()).toBe('Rehearsal passed with warnings');
  }, 150_000);
});
