/** Which file or folder is the backup: the one named, or the newest that a folder or a pattern holds. */
import { isFolder } from '../../../base/files/file-access.ts';
import { isCompanionFile } from '../../../base/files/is-companion-file.ts';
import { globSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type BackupTime, dateBackup } from './made-at.ts';
import { joinSplitFiles } from './split-file.ts';
import type { BackupReader } from '../format.ts';
import { hasUnfinishedName } from '../../../base/files/unfinished.ts';

export interface BackupCopy {
  path: string;
  mtimeMs: number;
  madeAt: BackupTime;
  size: number;
  folder: boolean;
}

type FolderReader = Pick<BackupReader, 'folder' | 'within'>;

/** @param reader says which folders are backups as a whole @returns newest first, those that are still being written left out; empty when there is nothing */
export function findBackupCopies(at: string, reader: FolderReader): BackupCopy[] {
  const state = statSync(at, { throwIfNoEntry: false });
  if (state?.isFile() === true) return fileCopies([at]);
  const whole = state?.isDirectory() === true ? folderCopy(at, reader) : null;
  return whole === null
    ? newestFirst(
        pathsAt(at, reader).filter((path) => !hasUnfinishedName(path)),
        reader,
      )
    : [whole];
}

/** Names of backups beside the others that their writers have not finished, newest first. */
export function findUnfinishedCopies(at: string, reader: FolderReader): BackupCopy[] {
  return newestFirst(pathsAt(at, reader).filter(hasUnfinishedName), reader);
}

function pathsAt(at: string, reader: FolderReader): string[] {
  if (!isFolder(at)) return /[*?[{]/u.test(at) ? globSync(at) : [];
  const folder = reader.within?.(at) ?? at;
  return readdirSync(folder).map((name) => join(folder, name));
}

function newestFirst(paths: readonly string[], reader: FolderReader): BackupCopy[] {
  const copies = [
    ...fileCopies(paths.filter((path) => !isCompanionFile(path))),
    ...paths.filter(isFolder).flatMap((path) => folderCopy(path, reader) ?? []),
  ];
  return copies.toSorted((a, b) => b.madeAt.at - a.madeAt.at || b.mtimeMs - a.mtimeMs || (a.path < b.path ? -1 : 1));
}

function fileCopies(paths: readonly string[]): BackupCopy[] {
  const files = paths.flatMap((at) => {
    const state = statSync(at, { throwIfNoEntry: false });
    return state?.isFile() === true ? [{ at, size: state.size, mtimeMs: state.mtimeMs }] : [];
  });
  return joinSplitFiles(files).map(({ at: path, size, mtimeMs }) => ({
    path,
    mtimeMs,
    madeAt: dateBackup({ name: nameWithTime(path), fileMs: mtimeMs }),
    size,
    folder: false,
  }));
}

function folderCopy(path: string, reader: FolderReader): BackupCopy | null {
  const whole = reader.folder?.(path) ?? null;
  if (whole === null) return null;
  const { size, mtimeMs, madeAt } = whole;
  return {
    path,
    mtimeMs,
    madeAt: dateBackup({ name: nameWithTime(path), fileMs: mtimeMs, stated: madeAt }),
    size,
    folder: true,
  };
}

/** Many scripts make a folder for each night, whose name is nothing but the date. */
function nameWithTime(path: string): string {
  const folder = basename(dirname(path));
  return /\d{4}/u.test(basename(path)) || !/^[\d\-_.T:]+$/u.test(folder) ? basename(path) : folder;
}
