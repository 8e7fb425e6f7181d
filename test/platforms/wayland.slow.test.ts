/**
 * Tests the real window under Wayland, with two screens and no X server. The compositor reports what a user would see.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { ensureSystemPackages } from '../../scripts/system-packages.mjs';
import { packagesFor } from '../../scripts/test-needs.mjs';
import type { LaunchedConsole } from '../support/electron.ts';
import { SCREENS, startSway, type Sway } from './sway.ts';
import { openConsole, openParticipantsWindow } from './tabletop-windows.ts';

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
    ensureSystemPackages([...packagesFor(['window']), 'sway', 'grim', 'wtype']);
    sway = await startSway();
    return () => sway.stop();
  });
  beforeAll(async () => {
    sway.command(`focus output ${LAPTOP}`);
    opened = await openConsole(sway.env);
    return () => opened.close();
  });

  it('the console is shown', async () => {
    await opened.page.getByRole('navigation', { name: 'Main' }).waitFor();
    await expect.poll(() => sway.windows()).toEqual([CONSOLE]);
  });

  it('the participants’ window does not cover the console, and says how it gets to the projector', async () => {
    await openParticipantsWindow(opened);
    await expect.poll(() => sway.windows()).toEqual([CONSOLE, { ...CONSOLE, title: expect.stringContaining('F11') }]);
    takePicture('opened');
  });

  it('moved to the projector, it fills that screen with F11', async () => {
    sway.command(`[title="^EXERCISE"] move container to output ${PROJECTOR}, focus`);
    // The desktop only has a keyboard while wtype is running, and the window needs a moment to detect it.
    sway.run('wtype', '-s', '5000', '-k', 'F11', '-s', '2000');
    await expect
      .poll(() => sway.windows())
      .toEqual(expect.arrayContaining([CONSOLE, expect.objectContaining({ screen: PROJECTOR, isFullScreen: true })]));
    takePicture('moved');
    expect(opened.complaints).toEqual([]);
  });
});
