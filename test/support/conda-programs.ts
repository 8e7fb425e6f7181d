/**
 * Provides real programs from conda-forge. Each is downloaded once, into a folder that the accounts of temporary
 * servers can read. A test file that uses this declares `@needs conda`.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withLock } from '../../scripts/lock.mjs';

export const DOWNLOAD_MS = 600_000;
const CACHE = join(tmpdir(), 'bs-test-programs');
const PATH = process.env['PATH'] ?? '';

/**
 * @param packages package names with versions, such as `restic=0.18`
 * @returns a PATH that lists their programs first
 */
export function installPrograms(...packages: string[]): Promise<string> {
  return withCacheEntry(packages.join('+'), async (prefix, isFilled) => {
    if (!isFilled) execFileSync('micromamba', ['create', '-qy', '-p', prefix, '-c', 'conda-forge', ...packages]);
    return `${join(prefix, 'bin')}:${PATH}`;
  });
}

/** @returns the folder in which `installPrograms` puts the programs of these packages */
export function programFolder(...packages: string[]): string {
  return join(CACHE, entryName(packages.join('+')), 'bin');
}

function entryName(key: string): string {
  return key.replace(/[^\w.]/gu, '-');
}

export function withCacheEntry<T>(key: string, work: (folder: string, isFilled: boolean) => Promise<T>): Promise<T> {
  const name = entryName(key);
  const folder = join(CACHE, name);
  const stamp = join(CACHE, `${name}.done`);
  return withLock(name, async () => {
    mkdirSync(CACHE, { recursive: true });
    const isFilled = existsSync(stamp) && existsSync(folder);
    if (!isFilled) rmSync(folder, { recursive: true, force: true });
    const result = await work(folder, isFilled);
    writeFileSync(stamp, '');
    return result;
  });
}
