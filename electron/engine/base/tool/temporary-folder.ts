/**
 * Temporary folders for checks. They can contain decrypted backups, so after a crash the next check removes any folder
 * whose owner has exited and kills the processes that still use it.
 */
import { chmodSync, lstatSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { freeBytes } from '../files/file-access.ts';
import { removeTree } from '../files/remove-tree.ts';
import { attempt } from '../platform/attempt.ts';
import { makeOwnedFolder, orphanedFolders } from './owned-folder.ts';
import { livingProcesses } from './process-table.ts';

const MEMORY = '/dev/shm';
const TEMPORARY = 'bs-tmp';

export function createTemporaryFolder(parent: string): string {
  mkdirSync(parent, { recursive: true, mode: 0o700 });
  return makeOwnedFolder(parent, TEMPORARY);
}

/** For decrypted backups and secrets. Uses memory if there is ample room for `bytes`, and `parent` otherwise. */
export function createPrivateTemporaryFolder(parent: string, bytes: number): string {
  const fits = process.platform === 'linux' && (attempt(() => freeBytes(MEMORY)) ?? 0) > bytes * 4;
  return createTemporaryFolder(fits ? MEMORY : parent);
}

/** Removes the folder after `work` succeeds or fails. */
export async function removeAfter<T>(folder: string, work: (folder: string) => Promise<T>): Promise<T> {
  try {
    return await work(folder);
  } finally {
    await removeRestoredFolder(folder);
  }
}

/**
 * Removes folders whose owner has exited, and kills this user's processes that still use them.
 * @returns the number of folders removed
 */
export function removeLeftoverFolders(parent: string, prefix: string = TEMPORARY): number {
  const left = orphanedFolders(parent, prefix);
  for (const path of left) {
    endProcessesIn(path);
    attempt(() => makeAccessibleToOwner(path)); // Another process may be removing it concurrently.
    removeTree(path);
  }
  return left.length;
}

/** Returns true if the process that created this temporary folder has exited. */
export function isLeftover(path: string): boolean {
  return orphanedFolders(dirname(path), TEMPORARY).includes(path);
}

/**
 * The first attempt can fail for two reasons. Restored files keep their original permissions, which can lock an
 * unprivileged account out of its own folders. Windows also cannot remove a folder that contains an open file, so the
 * second attempt is asynchronous and lets an abandoned stream close its file.
 */
export async function removeRestoredFolder(path: string): Promise<void> {
  try {
    removeTree(path, 0);
  } catch {
    attempt(() => makeAccessibleToOwner(path));
    await rm(path, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Recursively grants the owner the permissions needed to read and remove everything. Symlinks are not followed. */
export function makeAccessibleToOwner(path: string): void {
  const state = lstatSync(path);
  if (!state.isDirectory() && !state.isFile()) return;
  const mode = state.mode | (state.isDirectory() ? 0o700 : 0o600);
  if (mode !== state.mode) chmodSync(path, mode);
  if (state.isDirectory()) for (const name of readdirSync(path)) makeAccessibleToOwner(join(path, name));
}

/** Cleans every location in which checks create temporary folders. */
export function removeLeftoverTemporaryFolders(scratchDir: string): number {
  return [...new Set([scratchDir, MEMORY, tmpdir()])].reduce((sum, parent) => sum + removeLeftoverFolders(parent), 0);
}

/** Finds servers by the folder path in their arguments. Kills only this user's processes, and requires /proc. */
function endProcessesIn(path: string): void {
  if (process.platform !== 'linux') return;
  for (const { pid } of livingProcesses()) {
    try {
      if (readFileSync(`/proc/${pid}/cmdline`, 'latin1').includes(`${path}/`)) process.kill(pid, 'SIGKILL');
    } catch {
      // The process has exited or belongs to another user.
    }
  }
}
