/** Locates an installation's window executable and diagnoses startup problems, without launching it. */
import { existsSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { shellWord } from '../../../contract/quoting.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { electronExecutable, fromResources } from '../../base/platform/app-layout.ts';
import { findProgramsDir } from '../../base/platform/data-dir.ts';
import { findInstallation, type Installation } from '../../base/tool/installation.ts';
import builds from './electron-builds.json' with { type: 'json' };

type Environment = Readonly<Record<string, string | undefined>>;
const SET_USER_ID = 0o4000;

export interface WindowContext {
  installation: Installation;
  programsDir: string;
  env: Environment;
}

/** Describes the running installation and the current user's environment. */
export function findWindowContext(env: Environment): WindowContext {
  const programsDir = findProgramsDir({ platform: process.platform, env: { ...env }, home: homedir() });
  return { installation: findInstallation(), programsDir, env };
}

export const electronFolder = (programsDir: string): string => join(programsDir, `electron-${builds.version}`);

export function hasDisplay(env: Environment, platform: NodeJS.Platform = process.platform): boolean {
  if (platform === 'darwin' || platform === 'win32') return env['SSH_CONNECTION'] === undefined;
  return Boolean(env['DISPLAY']) || Boolean(env['WAYLAND_DISPLAY']);
}

/**
 * Finds Electron for an npm installation. Checks `ELECTRON_OVERRIDE_DIST_PATH`, then the copy from a kit, then the
 * downloaded copy.
 */
export function findElectronFolder({ installation, programsDir, env }: WindowContext): string | null {
  const folders = [
    env['ELECTRON_OVERRIDE_DIST_PATH'],
    join(installation.root, '..', 'electron'),
    electronFolder(programsDir),
  ];
  return folders.find((folder) => folder && existsSync(join(folder, electronExecutable(process.platform)))) ?? null;
}

/** Returns null if Electron is not installed. */
export function findWindowProgram(place: WindowContext): string | null {
  const { kind, root } = place.installation;
  if (kind === 'app') return join(root, '..', fromResources('window', process.platform));
  const folder = findElectronFolder(place);
  return folder === null ? null : join(folder, electronExecutable(process.platform));
}

export function listWindowArguments({ installation: { kind, root } }: WindowContext, dataDir: string): string[] {
  // Chromium does not support its sandbox as root, and refuses to start without --no-sandbox.
  const asRoot = process.platform === 'linux' && process.getuid?.() === 0 ? ['--no-sandbox'] : [];
  return [...asRoot, ...(kind === 'app' ? [] : [root]), `--data-dir=${dataDir}`];
}

/** Returns null if there is no known problem. In a source checkout, `npm start` provides the window. */
export function findWindowProblem(place: WindowContext): string | null {
  if (place.installation.kind === 'checkout') return null;
  const program = findWindowProgram(place);
  if (program === null) return 'The desktop window is not installed yet. While online, run: blackstart setup';
  const helper = join(dirname(program), 'chrome-sandbox');
  return canUseSandbox(helper)
    ? null
    : `The window cannot start because this system restricts the Chromium sandbox. To fix this, run: sudo chown root ${shellWord(helper)} && sudo chmod 4755 ${shellWord(helper)}`;
}

/** Chromium needs either user namespaces, which Ubuntu restricts, or a root-owned helper binary. */
function canUseSandbox(helper: string): boolean {
  const setting = (name: string): string | undefined => tryReadText(`/proc/sys/kernel/${name}`)?.trim();
  const isRestricted =
    setting('apparmor_restrict_unprivileged_userns') === '1' || setting('unprivileged_userns_clone') === '0';
  if (!isRestricted || process.getuid?.() === 0) return true;
  const state = statSync(helper, { throwIfNoEntry: false });
  return state?.uid === 0 && (state.mode & SET_USER_ID) !== 0;
}
