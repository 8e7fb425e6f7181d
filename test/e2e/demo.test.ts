/**
 * Runs the demo in the window by keyboard, from Home to the report. Uses real tools and the real engine in a utility
 * process, as in production.
 */
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { primaryLabel, tabTo } from '../support/drive-console.ts';
import { launchConsole, until, type LaunchedConsole } from '../support/electron.ts';
import { ROOT } from '../../scripts/places.mjs';
import { TEXTS } from '../support/texts.ts';
import { driveDemo } from '../support/drive-demo.ts';
import { SHOP } from '../../renderer/src/screens/demo/texts.ts';
import { DEMO } from '../../renderer/src/screens/home/texts.ts';
import { goTo } from '../support/go-to.ts';
import { expectAccessible, takePictures, wantsPictures } from '../support/look.ts';
import { enterToHide } from '../support/press-once.ts';
import { USES } from '../../electron/contract/uses.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'blackstart-demo-'));
const pictures = join(ROOT, 'screenshots', 'demo');
let opened: LaunchedConsole;

async function picture(name: string): Promise<void> {
  if (wantsPictures) await opened.page.screenshot({ path: join(pictures, `${name}.png`) });
}

beforeAll(async () => {
  mkdirSync(pictures, { recursive: true });
  opened = await launchConsole({ dataDir });
  await opened.page.locator('.bar').waitFor();
});
afterAll(async () => {
  await opened.close();
  rmSync(dataDir, { recursive: true, force: true });
});

describe('the demo in the window', () => {
  it('is offered on a fresh laptop', async () => {
    await opened.page.getByRole('heading', { name: TEXTS.nothingSetUp }).waitFor();
    expect(await primaryLabel(opened.page)).toBe(DEMO.run);
    await takePictures(opened, pictures, 'home');
    await expectAccessible(opened.page, 'home');
  });

  it('loses the shop and brings it back with the order, in eight inputs', async () => {
    const { page } = opened;
    const shop = page.frameLocator('.shop-page iframe');
    const order = () => shop.locator('.yours').innerText();
    const server = join(dataDir, 'first-drill', 'tea-shop', 'server');
    let placed = '';
    const inputs = await driveDemo(page, async (screen) => {
      if (screen === 'ordered') placed = await order();
      if (screen === 'gap-found')
        expect(await page.getByRole('row', { name: /receipts/u }).innerText()).toMatch(/13 files.*Missing/su);
      if (screen === 'destroyed') expect([server, `${server}.key`].filter((path) => existsSync(path))).toEqual([]);
      if (screen === 'rebuilt')
        await page.frameLocator('.shop-report iframe').getByText('Recovery time').first().waitFor();
      if (wantsPictures) await takePictures(opened, pictures, screen);
    });
    expect(inputs).toBeLessThanOrEqual(8);
    expect(placed).toMatch(/Your order 13.*receipt \w{6}/su);
    expect(await order()).toBe(placed);
    await page.getByRole('button', { name: /^Key shares, 2 of 3/u }).waitFor();
    expect(await page.getByRole('button', { name: /^Tea Shop/u }).innerText()).toMatch(/\bReady/u);
    await page.frameLocator('.shop-report iframe').getByText('Rehearsal passed').first().waitFor();
    expect(await primaryLabel(page)).toBe(USES.system.action);
    await expectAccessible(page, 'rebuilt', { iframes: false });
  });

  it('shows the report in a sandboxed frame', async () => {
    const { page } = opened;
    await page.getByRole('button', { name: SHOP.openReport }).press('Enter');
    const frame = page.frameLocator('iframe.sheet');
    await frame.getByText('Demo: rebuild the tea shop').first().waitFor();
    expect(await frame.locator('body').innerText()).toMatch(/Operator\s+Demo Operator/u);
    expect(await page.locator('iframe.sheet').getAttribute('sandbox')).toBe('');
    await picture('report');
  });

  it('jumps to a report section from the navigation', async () => {
    const { page } = opened;
    const integrity = page.frameLocator('iframe.sheet').getByRole('heading', { name: 'Integrity' });
    const top = async (): Promise<number> => (await integrity.boundingBox())?.y ?? Number.NaN;
    expect(await top()).toBeGreaterThan(800);
    await tabTo(page, page.locator('.parts').getByRole('button', { name: 'Integrity' }));
    await page.keyboard.press('Enter');
    await expect.poll(top).toBeLessThan(800);
    await picture('report-integrity');
  });

  it('is signed by its operator with a passphrase, and the page shows it', async () => {
    const { page } = opened;
    await tabTo(page, page.getByRole('button', { name: 'Sign…' }));
    await page.keyboard.press('Enter');
    const dialog = page.getByRole('dialog');
    await dialog.getByText('You are signing the current version of the report.').waitFor();
    await tabTo(page, dialog.locator('input[type=password]'));
    await dialog.getByText('The demo passphrase is demo1234.').waitFor();
    await page.keyboard.type('demo1234');
    await picture('sign');
    await enterToHide(page, dialog);
    await page.locator('.signed').getByText('Demo Operator').waitFor({ timeout: 60_000 });
    await page
      .frameLocator('iframe.sheet')
      .getByText(/^Operator, signed/u)
      .waitFor();
    await picture('signed');
  });

  it('stores the run in an intact audit log', async () => {
    const { page } = opened;
    await goTo(page, 'Settings');
    await page.getByRole('button', { name: 'Verify audit log' }).press('Enter');
    await page.getByText(TEXTS.recordIntact).waitFor();
    await picture('record');
  });

  it('leads on to the first use on the start page, and keeps its report there', async () => {
    const { page } = opened;
    await page.keyboard.press('Control+h');
    await page.getByRole('heading', { name: TEXTS.nothingSetUp }).waitFor();
    expect(await primaryLabel(page)).toBe(USES.system.action);
    if (wantsPictures) await takePictures(opened, pictures, 'home-after');
    await page.getByRole('button', { name: DEMO.report }).press('Enter');
    await page.locator('iframe.sheet').waitFor();
  });

  it('logged no errors', async () => {
    await until(opened.page, 'document.title === "Blackstart"');
    expect(opened.complaints).toEqual([]);
  });
});
