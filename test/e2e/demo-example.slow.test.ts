// @needs postgres
/** Tries an example in the window by keyboard, from the start page to the report. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { BREAKS } from '../../electron/contract/demo.ts';
import { EXAMPLE_DEMO } from '../../renderer/src/screens/demo/texts.ts';
import { EXAMPLES } from '../../renderer/src/screens/home/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { driveRun, tabTo } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { press } from '../support/fill-in.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { enterToHide, enterToShow } from '../support/press-once.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'blackstart-example-'));
let opened: LaunchedConsole;

const picture = (name: string) => takePictures(opened, join(ROOT, 'screenshots', 'demo-example'), name);

async function look(name: string): Promise<void> {
  await picture(name);
  await expectAccessible(opened.page, name);
}

beforeAll(async () => {
  mkdirSync(join(dataDir, 'runbooks'));
  opened = await launchConsole({ dataDir });
});
afterAll(async () => {
  await opened.close();
  rmSync(dataDir, { recursive: true, force: true });
});

// Each test depends on the state left by the previous one.
describe('an example in the window', { timeout: 240_000 }, () => {
  const button = (name: string) => opened.page.getByRole('button', { name, exact: true });
  const rows = (state: string) => opened.page.locator(`.prerequisites > .is-${state}`);

  it('checks the five prerequisites after "Try it"', async () => {
    await button(EXAMPLES.show).waitFor();
    expect(await button(EXAMPLES.tryNamed('Veza')).count()).toBe(0);
    await press(opened.page, button(EXAMPLES.show));
    await button(EXAMPLES.tryNamed('Veza')).waitFor();
    await look('start');
    await press(opened.page, button(EXAMPLES.tryNamed('Veza')));
    await expect.poll(() => rows('ok').count(), { timeout: 120_000 }).toBe(5);
  });

  it('shows why a broken prerequisite fails, and starts only after its repair', async () => {
    const { page } = opened;
    await press(page, button(BREAKS.keys));
    await rows('failed').getByText('does not decrypt').waitFor();
    await page.getByText(EXAMPLE_DEMO.repairFirst(['keys'])).waitFor();
    await look('broken');
    await press(page, button(EXAMPLE_DEMO.repairNamed('keys')));
    await expect.poll(() => rows('ok').count()).toBe(5);
    await tabTo(page, page.locator('[data-primary]'));
    await enterToHide(page, page.locator('.prerequisites'));
    await page.locator('.line-list').waitFor();
  });

  it('shows simulated steps with their commands, and ends in a report that says so', async () => {
    const { page } = opened;
    expect(await page.locator('.now-step').innerText()).toMatch(/simulated[^]*kubectl/u);
    await picture('run');
    await driveRun(page, { passphrase: '' }, 180_000);
    expect(await page.locator('.outcome h1').textContent()).toBe('Demo complete');
    expect(await page.getByRole('region', { name: 'Recovery time' }).textContent()).not.toContain('RTO met');
    await picture('end');
    await enterToShow(page, page.locator('iframe.sheet'));
    await page.frameLocator('iframe.sheet').getByText('This is a demo on sample data').first().waitFor();
    await picture('report');
  });

  it('is hidden once the user has a system, and stays reachable', async () => {
    const { page } = opened;
    const runbook = wikiRunbook(`## Restore\n${wikiStep('look', 'kind: manual\nconfirm: It is back.')}`);
    writeFileSync(join(dataDir, 'runbooks', 'wiki.runbook.md'), runbook);
    await page.reload();
    await button(EXAMPLES.show).waitFor();
    expect(await button(EXAMPLES.tryNamed('Veza')).count()).toBe(0);
    await button(EXAMPLES.show).click();
    await button(EXAMPLES.tryNamed('Veza')).waitFor();
    expect(await page.locator('.sys .name').allTextContents()).toEqual(['Wiki']);
    await look('with-system');
    expect(opened.complaints).toEqual([]);
  });
});
