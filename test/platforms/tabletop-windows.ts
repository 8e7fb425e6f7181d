/** Opens the two windows of a tabletop exercise on the desktop that a test has started. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT } from '../../scripts/places.mjs';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { startTabletop } from '../support/start-run.ts';

/** Returns the environment for a program that uses this Wayland socket and no X server. */
export const waylandEnv = (folder: string, socket: string): Record<string, string> => ({
  XDG_RUNTIME_DIR: folder,
  XDG_SESSION_TYPE: 'wayland',
  WAYLAND_DISPLAY: socket,
  DISPLAY: '',
});

/** Launches the app with a data folder that contains a scenario. The folder is removed on close. */
export async function openConsole(env: Record<string, string>): Promise<LaunchedConsole> {
  const dataDir = mkdtempSync(join(tmpdir(), 'bs-test-wayland-'));
  cpSync(join(ROOT, 'test', 'fixtures', 'tabletop'), join(dataDir, 'runbooks', 'harbour'), { recursive: true });
  const opened = await launchConsole({ dataDir, env });
  opened.app.context().setDefaultTimeout(180_000);
  return {
    ...opened,
    async close() {
      await opened.close();
      rmSync(dataDir, { recursive: true, force: true });
    },
  };
}

export async function openParticipantsWindow({ app, page }: LaunchedConsole): Promise<void> {
  await page.getByRole('navigation', { name: 'Main' }).waitFor();
  await startTabletop(page, 'Bring the harbour back');
  const [wall] = await Promise.all([app.waitForEvent('window'), page.keyboard.press('w')]);
  await wall.getByRole('heading', { name: 'Ransomware' }).waitFor();
}
