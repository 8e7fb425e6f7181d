/**
 * Temporary folders of checks. What a crash left behind is known by its dead owner, and removed by the next check with the
 * processes that still work in it; it can hold the plain text of sealed backups.
 */
import { chmodSync, lstatSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { freeBytes } from '../files/file-access.ts';
import { attempt } from '../platform/attempt.ts';
import { makeOwnedFolder, orphanedFolders } from './owned-folder.ts';
import { livingProcesses } from './process-table.ts';

const MEMORY = '/dev/shm';
const TEMPORARY = 'bs-tmp';

export function createTemporaryFolder(parent: string): string {
  mkdirSync(parent, { recursive: true, mode: 0o700 });
  return makeOwnedFolder(parent, TEMPORARY);
}

/** For plain text of sealed backups and for secrets: in memory when `bytes` fit well into it, else in `parent`. */
export function createPrivateTemporaryFolder(parent: string, bytes: number): string {
  const fits = process.platform === 'linux' && (attempt(() => freeBytes(MEMORY)) ?? 0) > bytes * 4;
  return createTemporaryFolder(fits ? MEMORY : parent);
}

/** Removes the folder when `work` has ended, in whatever way. */
export async function removeAfter<T>(folder: string, work: (folder: string) => Promise<T>): Promise<T> {
  try {
    return await work(folder);
  } finally {
    await removeRestoredFolder(folder);
  }
}

/** Removes folders whose owner has ended, and processes of ours that still work in them; @returns how many folders */
export function removeLeftoverFolders(parent: string, prefix: string = TEMPORARY): number {
  const left = orphanedFolders(parent, prefix);
  for (const path of left) {
    endProcessesIn(path);
    attempt(() => makeAccessibleToOwner(path)); // another process may be removing it too
    rmSync(path, { recursive: true, force: true, maxRetries: 5 });
  }
  return left.length;
}

/** Whether the process that made this temporary folder has ended. */
export function isLeftover(path: string): boolean {
  return orphanedFolders(dirname(path), TEMPORARY).includes(path);
}

/**
 * Two things can hold up the first attempt. Restored files have somebody else's rights, so that an ordinary account cannot
 * even look into some of its own folders. And Windows can keep a folder while a file in it is open: the second attempt
 * does not block, so that a stream that was just given up can close its file.
 */
export async function removeRestoredFolder(path: string): Promise<void> {
  try {
    rmSync(path, { recursive: true, force: true });
  } catch {
    attempt(() => makeAccessibleToOwner(path));
    await rm(path, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Everything below can then be read and removed by the account that restored it. Links are not followed. */
export function makeAccessibleToOwner(path: string): void {
  const state = lstatSync(path);
  if (!state.isDirectory() && !state.isFile()) return;
  const mode = state.mode | (state.isDirectory() ? 0o700 : 0o600);
  if (mode !== state.mode) chmodSync(path, mode);
  if (state.isDirectory()) for (const name of readdirSync(path)) makeAccessibleToOwner(join(path, name));
}

/** Everywhere that checks put temporary folders. */
export function removeLeftoverTemporaryFolders(scratchDir: string): number {
  return [...new Set([scratchDir, MEMORY, tmpdir()])].reduce((sum, parent) => sum + removeLeftoverFolders(parent), 0);
}

/** A server names its folders in its arguments. Only processes of this user are ended, and only where /proc tells. */
function endProcessesIn(path: string): void {
  if (process.platform !== 'linux') return;
  for (const { pid } of livingProcesses()) {
    try {
      if (readFileSync(`/proc/${pid}/cmdline`, 'latin1').includes(`${path}/`)) process.kill(pid, 'SIGKILL');
    } catch {
      // it has ended, or it is not ours to see
    }
  }
}
