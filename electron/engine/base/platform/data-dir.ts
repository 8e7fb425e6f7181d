/** Resolves the data folder from `--data-dir`, then `BLACKSTART_DATA`, then the platform default. */
import { join, posix, resolve, win32 } from 'node:path';

export interface SystemEnvironment {
  platform: NodeJS.Platform;
  env: Record<string, string | undefined>;
  home: string;
  /** Base for relative paths. */
  cwd: string;
}

function platformDefault({ platform, env, home }: Omit<SystemEnvironment, 'cwd'>): string {
  if (platform === 'win32')
    return win32.join(env['LOCALAPPDATA'] ?? win32.join(home, 'AppData', 'Local'), 'Blackstart');
  if (platform === 'darwin') return posix.join(home, 'Library', 'Application Support', 'Blackstart');
  // The XDG specification requires ignoring a relative path.
  const named = env['XDG_DATA_HOME'];
  const base = named !== undefined && posix.isAbsolute(named) ? named : posix.join(home, '.local', 'share');
  return posix.join(base, 'blackstart');
}

/**
 * Returns the folder where this account stores Electron and versions installed from a kit. It is never inside a data
 * folder, because that may have been copied from another laptop and opening it must not execute its code.
 */
export function findProgramsDir(surroundings: Omit<SystemEnvironment, 'cwd'>): string {
  return `${platformDefault(surroundings)}-programs`;
}

/** Returns the path of the file that records the selected version. See `chosen-program.ts`. */
export const choiceFile = (programsDir: string): string => join(programsDir, 'chosen.json');

/**
 * @param named the value of `--data-dir`, if given
 * @returns an absolute path; the folder is not created
 */
export function findDataDir(named: string | undefined, surroundings: SystemEnvironment): string {
  const wanted = named ?? surroundings.env['BLACKSTART_DATA'];
  return wanted === undefined || wanted === '' ? platformDefault(surroundings) : resolve(surroundings.cwd, wanted);
}
