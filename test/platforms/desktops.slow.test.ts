/**
 * Tests the GNOME and KDE compositors with two screens and no panels. They do not report window positions, so the test
 * queries the windows.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ensureSystemPackages } from '../../scripts/system-packages.mjs';
import { packagesFor } from '../../scripts/test-needs.mjs';
import { openConsole, openParticipantsWindow, waylandEnv } from './tabletop-windows.ts';

const SOCKET = 'wayland-0';

/** Starts a compositor that stops when the test ends, and returns its private folder. */
async function startCompositor(command: string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'bs-test-desktop-'));
  const [program = '', ...words] = command.split(' ');
  // Debian's KWin binary has a file capability that a container may not grant. It is not needed here, and copying the
  // binary drops it.
  cpSync(join('/usr/bin', program), join(folder, program));
  const session = spawn('dbus-run-session', [join(folder, program), ...words], {
    env: { PATH: '/usr/bin:/bin', HOME: folder, XDG_RUNTIME_DIR: folder },
    stdio: ['ignore', 'ignore', 'inherit'],
    detached: true,
  });
  const ended = once(session, 'exit');
  onTestFinished(async () => {
    if (session.pid !== undefined && session.exitCode === null) process.kill(-session.pid, 'SIGKILL');
    await ended;
    rmSync(folder, { recursive: true, force: true });
  });
  await expect.poll(() => session.exitCode !== null || existsSync(join(folder, SOCKET))).toBe(true);
  expect(session.exitCode).toBeNull();
  return folder;
}

it.runIf(process.platform === 'linux').each([
  ['mutter', 'mutter --wayland --headless --no-x11 --virtual-monitor 1440x900 --virtual-monitor 1280x800'],
  ['kwin-wayland', 'kwin_wayland --virtual --no-lockscreen --output-count 2 --width 1440 --height 900'],
])('under %s, both tabletop windows are shown, and neither is full screen', async (name, command) => {
  ensureSystemPackages([...packagesFor(['window']), 'dbus', name]);
  const opened = await openConsole(waylandEnv(await startCompositor(command), SOCKET));
  onTestFinished(() => opened.close());
  await openParticipantsWindow(opened);
  const look = () =>
    opened.app.evaluate(({ BrowserWindow, screen }) => ({
      screens: screen.getAllDisplays().length,
      shown: BrowserWindow.getAllWindows().filter((one) => one.isVisible() && !one.isFullScreen()).length,
    }));
  await expect.poll(look).toEqual({ screens: 2, shown: 2 });
  expect(opened.complaints).toEqual([]);
});
