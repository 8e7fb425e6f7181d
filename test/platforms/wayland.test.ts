/** The real window under Wayland, with two screens and no X server. The compositor says what a person would see. */
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { ensureSystemPackages, FOR_WINDOWS } from '../../scripts/system-packages.mjs';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { startRun } from '../support/start-run.ts';
import { SCREENS, startSway, type Sway } from './sway.ts';

const [LAPTOP, PROJECTOR] = SCREENS;
const CONSOLE = { title: 'Blackstart', screen: LAPTOP, isVisible: true, isFullScreen: false };

describe.runIf(process.platform === 'linux')('under Wayland', () => {
  let sway: Sway;
  let opened: LaunchedConsole;

  function takePicture(name: string): void {
    if (process.env['BLACKSTART_PICTURES'] === undefined) return;
    mkdirSync(join(ROOT, 'screenshots'), { recursive: true });
    sway.run('grim', join(ROOT, 'screenshots', `wayland-${name}.png`));
  }

  beforeAll(async () => {
    ensureSystemPackages([...FOR_WINDOWS, 'sway', 'grim', 'wtype']);
    sway = await startSway();
    return () => sway.stop();
  });
  beforeAll(async () => {
    const dataDir = mkdtempSync(join(tmpdir(), 'bs-test-wayland-'));
    cpSync(join(ROOT, 'test', 'fixtures', 'tabletop'), join(dataDir, 'runbooks', 'harbour'), { recursive: true });
    sway.command(`focus output ${LAPTOP}`);
    opened = await launchConsole({ dataDir, env: sway.env });
    opened.app.context().setDefaultTimeout(180_000);
    return async () => {
      await opened.close();
      rmSync(dataDir, { recursive: true, force: true });
    };
  });

  it('the console is shown', async () => {
    await opened.page.getByRole('navigation', { name: 'Main' }).waitFor();
    await expect.poll(() => sway.windows()).toEqual([CONSOLE]);
  });

  it('the participants’ window does not cover the console, and says how it gets to the projector', async () => {
    await startRun(opened.page, { runbook: 'Bring the harbour back', mode: 'tabletop' });
    await opened.page.locator('.inj').waitFor();
    const [wall] = await Promise.all([opened.app.waitForEvent('window'), opened.page.keyboard.press('w')]);
    await wall.getByRole('heading', { name: 'Keys at the table' }).waitFor();
    await expect.poll(() => sway.windows()).toEqual([CONSOLE, { ...CONSOLE, title: expect.stringContaining('F11') }]);
    takePicture('opened');
  });

  it('moved to the projector, it fills that screen with F11', async () => {
    sway.command(`[title="^EXERCISE"] move container to output ${PROJECTOR}, focus`);
    // The desktop has a keyboard only while wtype runs, and the window needs a moment to notice it.
    sway.run('wtype', '-s', '5000', '-k', 'F11', '-s', '2000');
    await expect
      .poll(() => sway.windows())
      .toEqual(expect.arrayContaining([CONSOLE, expect.objectContaining({ screen: PROJECTOR, isFullScreen: true })]));
    takePicture('moved');
    expect(opened.complaints).toEqual([]);
  });
});
