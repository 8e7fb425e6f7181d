/**
 * Updates a kit atomically, also on a file system without links. The new files are staged inside the kit's folder,
 * where readers ignore them. Creating COMMIT is the switch: from then on, the next read of the kit finishes the update.
 *
 *     blackstart-update/files/   the files that are new or have changed
 *     blackstart-update/REMOVE   the paths of the outdated files, one on each line
 *     blackstart-update/COMMIT   empty
 */
import { existsSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { createFolderDurably, syncFile, syncFolder, writeFileDurably } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { listFilesBelow, requireSafePath } from '../format/manifest.ts';
import { moveFiles, removeFiles } from '../../base/files/staged-files.ts';
import { KIT_PATHS } from './kit-layout.ts';

const inUpdate = (kit: string, name = ''): string => join(kit, KIT_PATHS.update, name);
const toFiles = (paths: readonly string[]) => paths.map((path) => ({ path }));

export const stagingFolderOf = (kit: string): string => inUpdate(kit, 'files');

export const listStagedPaths = (kit: string): string[] => listFilesBelow(stagingFolderOf(kit), '', 0);

export function beginUpdate(kit: string): void {
  discardUpdate(kit);
  createFolderDurably(stagingFolderOf(kit));
}

/** Does nothing once the update is committed. */
export function discardUpdate(kit: string): void {
  if (!existsSync(inUpdate(kit, 'COMMIT'))) rmSync(inUpdate(kit), { recursive: true, force: true });
}

export function commitUpdate(kit: string, outdated: readonly string[]): void {
  const staged = listStagedPaths(kit).map((path) => join(stagingFolderOf(kit), path));
  const folders = new Set<string>();
  for (const path of staged) {
    syncFile(path);
    for (let at = dirname(path); at !== inUpdate(kit); at = dirname(at)) folders.add(at);
  }
  for (const folder of folders) syncFolder(folder);
  writeFileDurably(inUpdate(kit, 'REMOVE'), outdated.join('\n'), 0o644);
  writeFileDurably(inUpdate(kit, 'COMMIT'), '', 0o644);
  finishUpdate(kit);
}

/**
 * Every step can be repeated. It needs no key, because the manifest decides afterwards what counts.
 * @throws EngineError `refused` if the drive has a link, or `disk` if it is read-only
 */
export function finishUpdate(kit: string): void {
  if (!existsSync(inUpdate(kit, 'COMMIT'))) return;
  listFilesBelow(kit, '', 0); // Refuses links, through which files would be moved or removed elsewhere.
  const outdated = (tryReadText(inUpdate(kit, 'REMOVE')) ?? '').split('\n').filter((path) => path !== '');
  outdated.forEach(requireSafePath);
  try {
    removeFiles(toFiles(outdated), kit);
    // On a drive that ignores case, a second pass could remove a new file.
    rmSync(inUpdate(kit, 'REMOVE'), { force: true });
    syncFolder(inUpdate(kit));
    moveFiles(stagingFolderOf(kit), toFiles(listStagedPaths(kit)), kit);
    rmSync(inUpdate(kit, 'COMMIT'));
    syncFolder(inUpdate(kit));
  } catch (cause) {
    throw new EngineError('disk', `The last update of the kit in ${kit} is complete, but not in its place yet.`, {
      hint: 'Mount the drive writable, or copy the folder to another disk. Then run the command again.',
      cause,
    });
  }
  discardUpdate(kit);
}
