/** A killed process cannot stop its programs or remove its folders, so a watchdog shell does that instead. */
import { spawn } from 'node:child_process';
import { tmpdir } from 'node:os';
import { scriptFile } from '../shell/script-file.ts';
import { ownedFolderMark } from './owned-folder.ts';
import { MARKER_NAME } from './processes-without-proc.ts';

const WAIT_AND_REMOVE = scriptFile(new URL('./remove-when-killed.sh', import.meta.url));

interface Leftovers {
  scratchDir: string;
  /** On Linux, programs with this marker or `MARKER/…` are killed. Steps do not set it (see `endingWhenKilled`). */
  marker?: string;
}

/** Work that overlaps shares one shell, because an incident lists the backups of all its systems at once. */
const WATCHDOGS = new Map<string, { users: number; cancel(): void }>();

export async function removeWhenKilled<T>(leftovers: Leftovers, work: () => Promise<T>): Promise<T> {
  const key = JSON.stringify([leftovers.scratchDir, leftovers.marker]);
  const watchdog = WATCHDOGS.get(key) ?? { users: 0, cancel: scheduleRemovalOnKill(leftovers) };
  WATCHDOGS.set(key, watchdog);
  watchdog.users += 1;
  try {
    return await work();
  } finally {
    watchdog.users -= 1;
    if (watchdog.users === 0 && WATCHDOGS.delete(key)) watchdog.cancel();
  }
}

/**
 * Returns a function that cancels the removal. If no shell is available or the power fails, the folders remain until
 * the next startup.
 */
export function scheduleRemovalOnKill({ scratchDir, marker = '' }: Leftovers): () => void {
  if (process.platform === 'win32') return () => {};
  // Remove from `scratchDir` last, because leftovers there tell the next startup to check the other folders.
  const parents = ['/dev/shm', '/tmp', tmpdir(), scratchDir];
  const variable = marker === '' ? '' : `${MARKER_NAME}=${marker}`;
  const shell = spawn('/bin/sh', ['-c', WAIT_AND_REMOVE, ownedFolderMark(), variable, ...parents], {
    detached: true,
    cwd: '/',
    env: { PATH: '/usr/bin:/bin' },
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  shell.on('error', () => {});
  shell.stdin.on('error', () => {});
  return () => void shell.stdin.end('\n');
}
