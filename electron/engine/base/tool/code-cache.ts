/** Keeps V8's compiled code between starts. Node checks each entry against its source file and recompiles on a mismatch. */
import { existsSync, mkdirSync, rmSync, statSync } from 'node:fs';
import { enableCompileCache, flushCompileCache } from 'node:module';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { attempt } from '../platform/attempt.ts';
import { findProgramsDir } from '../platform/data-dir.ts';
import { VERSION } from '../platform/version.ts';
import { findInstallation } from './installation.ts';

/** Applies to modules imported after this call. If the cache cannot be used, the program just starts more slowly. */
export function enableCodeCache(): void {
  attempt(() => {
    const { kind, root } = findInstallation();
    const folder =
      kind === 'checkout'
        ? join(root, 'build', 'compiled')
        : prepareAccountCache(findProgramsDir({ platform: process.platform, env: process.env, home: homedir() }));
    if (folder === null) return;
    enableCompileCache(folder);
    // Electron's utility process skips the cleanup in which Node would write the cache.
    process.once('exit', () => flushCompileCache());
  });
}

/**
 * An installation is signed and may be read-only, and a data folder must never supply code. The cache is therefore
 * stored with the account's other programs.
 * @returns The cache folder, or null if another account could put code there, as under sudo.
 */
function prepareAccountCache(programsDir: string): string | null {
  const folder = join(programsDir, 'compiled', VERSION);
  if (!existsSync(folder)) {
    if (!isOwn(nearestExisting(folder))) return null;
    rmSync(dirname(folder), { recursive: true, force: true }); // Remove the caches of other versions.
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  }
  return isOwn(folder) && isOwn(programsDir) ? folder : null;
}

const isOwn = (path: string): boolean => process.getuid === undefined || statSync(path).uid === process.getuid();

const nearestExisting = (path: string): string =>
  existsSync(path) || dirname(path) === path ? path : nearestExisting(dirname(path));
