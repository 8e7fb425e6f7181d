/** Where everything of one Blackstart lies: `--data-dir`, else `BLACKSTART_DATA`, else the platform's folder for data. */
import { join, posix, resolve, win32 } from 'node:path';

export interface SystemEnvironment {
  platform: NodeJS.Platform;
  env: Record<string, string | undefined>;
  /** The person's home folder. */
  home: string;
  /** The folder that relative paths count from. */
  cwd: string;
}

function platformDefault({ platform, env, home }: Omit<SystemEnvironment, 'cwd'>): string {
  if (platform === 'win32')
    return win32.join(env['LOCALAPPDATA'] ?? win32.join(home, 'AppData', 'Local'), 'Blackstart');
  if (platform === 'darwin') return posix.join(home, 'Library', 'Application Support', 'Blackstart');
  // The XDG specification tells to ignore a relative value.
  const named = env['XDG_DATA_HOME'];
  const base = named !== undefined && posix.isAbsolute(named) ? named : posix.join(home, '.local', 'share');
  return posix.join(base, 'blackstart');
}

/**
 * Where this account keeps Electron and the versions that came in a kit. Never inside a data folder: that may be a copy
 * from another laptop, and opening it must not run its code.
 */
export function findProgramsDir(surroundings: Omit<SystemEnvironment, 'cwd'>): string {
  return `${platformDefault(surroundings)}-programs`;
}

/** Says which version is in use: see `chosen-program.ts`. */
export const choiceFile = (programsDir: string): string => join(programsDir, 'chosen.json');

/** @param named the value of `--data-dir`, if one was given @returns an absolute path; nothing is created */
export function findDataDir(named: string | undefined, surroundings: SystemEnvironment): string {
  const wanted = named ?? surroundings.env['BLACKSTART_DATA'];
  return wanted === undefined || wanted === '' ? platformDefault(surroundings) : resolve(surroundings.cwd, wanted);
}
