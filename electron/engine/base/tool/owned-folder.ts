/**
 * Folders that are tied to the lifetime of the process that created them. After a crash, the next process removes them.
 */
import { lstatSync, mkdtempSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isFolder } from '../files/file-access.ts';
import { isLiving, startTimeOf } from './process-table.ts';

/** Creates a folder with mode 0700. The name identifies the owning process: `PREFIX-PID-STARTTIME-RANDOM`. */
export function makeOwnedFolder(parent: string, prefix: string): string {
  return mkdtempSync(join(parent, `${prefix}-${ownedFolderMark()}-`));
}

/** The start time is used only on Linux. On macOS it would bring gpg's socket path close to the length limit. */
export function ownedFolderMark(): string {
  return `${process.pid}-${(process.platform === 'linux' ? startTimeOf(process.pid) : null) ?? '0'}`;
}

/**
 * Lists the folders under `parent` whose owning process has exited (see `isLiving`). They must belong to the current
 * user, because a name cannot be trusted in a world-writable folder.
 */
export function orphanedFolders(parent: string, prefix: string): string[] {
  if (!isFolder(parent)) return [];
  const pattern = new RegExp(`^${prefix}-(\\d+)-(\\d+)-[^-]+$`, 'u');
  return readdirSync(parent).flatMap((name) => {
    const [, pid, startTime] = pattern.exec(name) ?? [];
    const path = join(parent, name);
    return pid === undefined ||
      startTime === undefined ||
      isLiving({ pid: Number(pid), startTime }) ||
      !isOwnFolder(path)
      ? []
      : [path];
  });
}

function isOwnFolder(path: string): boolean {
  const state = lstatSync(path, { throwIfNoEntry: false });
  return state !== undefined && state.isDirectory() && (process.getuid === undefined || state.uid === process.getuid());
}
