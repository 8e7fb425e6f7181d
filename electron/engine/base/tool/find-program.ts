/** Resolves the program name in an argv to an executable file. */
import { accessSync, constants } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { isFile } from '../files/file-access.ts';
import { attempt } from '../platform/attempt.ts';
import { pathFolders } from './environment.ts';

/** `searched` lists the PATH folders if the program was not found in any of them. */
export type FoundProgram = { path: string } | { problem: string; searched?: string[] };

/**
 * Looks up a bare name only on the PATH in `env`, never in `cwd`. A name that contains a slash is used as a path.
 * Windows batch files are rejected, because they pass their arguments to a shell that interprets `&` and `%`.
 * @returns the absolute `path`, or a `problem` message for the operator
 */
export function findProgram(
  name: string,
  env: Readonly<Record<string, string>>,
  cwd: string,
  platform: NodeJS.Platform = process.platform,
): FoundProgram {
  if (name === '') return { problem: 'The program name is empty.' };
  if (name.includes('\0')) return { problem: 'The program name contains a NUL byte.' };
  if (platform === 'win32' && /\.(?:cmd|bat)$/iu.test(name)) return { problem: batchFile(name) };
  if (name.includes('/') || (platform === 'win32' && name.includes('\\'))) {
    const path = isAbsolute(name) ? name : resolve(cwd, name);
    const [found] = endingsOf(name, platform).flatMap((ending) => judge(path + ending) ?? []);
    if (found !== undefined) return found;
    return { problem: isReachableFile(path) ? noWindowsProgram(name) : `The program ${name} was not found.` };
  }
  return onPath(name, env, cwd, platform);
}

function onPath(
  name: string,
  env: Readonly<Record<string, string>>,
  cwd: string,
  platform: NodeJS.Platform,
): FoundProgram {
  const folders = pathFolders(env['PATH'] ?? '', cwd);
  let problem: FoundProgram | null = null;
  for (const folder of folders) {
    for (const ending of endingsOf(name, platform)) {
      const found = judge(join(folder, name + ending));
      if (found !== null && 'path' in found) return found;
      problem ??= found;
    }
    if (platform === 'win32' && ['.cmd', '.bat'].some((ending) => isReachableFile(join(folder, name + ending))))
      return { problem: batchFile(name) };
  }
  if (problem !== null) return problem;
  const searched = [...new Set(folders)];
  const where = folders.length === 0 ? 'PATH is empty' : `searched ${searched.join(', ')}`;
  return { problem: `${name} was not found (${where}). Install it, or specify its full path.`, searched };
}

/** Windows can execute only these file types directly. Anything else would go through a shell. */
function endingsOf(name: string, platform: NodeJS.Platform): string[] {
  return platform === 'win32' && !/\.(?:exe|com)$/iu.test(name) ? ['.exe', '.com'] : [''];
}

function noWindowsProgram(name: string): string {
  return `${name} is not a Windows executable (.exe). If it is a script, run it with its interpreter, such as bash or python.`;
}

/** Returns null if `path` is not a file, and a problem if the file is not executable. */
function judge(path: string): FoundProgram | null {
  if (!isReachableFile(path)) return null;
  try {
    accessSync(path, constants.X_OK);
    return { path };
  } catch {
    return {
      problem: `${path} is not executable. Run chmod +x on it, or check whether the file system is mounted noexec.`,
    };
  }
}

function batchFile(name: string): string {
  return `${name} is a batch file (.cmd or .bat). Batch files are not supported, because Windows passes their arguments to a shell. Run the underlying program directly.`;
}

/**
 * Simplified lookup for callers that only need to know whether a program exists.
 * @param env provides the PATH to search; the PATH of this process is never used
 * @returns the absolute path, or null if the program is not found
 */
export function findProgramPath(name: string, env: Readonly<Record<string, string>>): string | null {
  const found = findProgram(name, env, env['HOME'] ?? '/');
  return 'path' in found ? found.path : null;
}

/** Inaccessible PATH folders are skipped, as in a shell. */
const isReachableFile = (path: string): boolean => attempt(() => isFile(path)) === true;
