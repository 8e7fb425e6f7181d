/** Finds the backups of a check with the `folder` engine in a bucket or on a remote. */
import { posix } from 'node:path';
import { isDated, isPattern } from '../names/series.ts';
import type { BackupLocation, ListedFile } from '../sources/location.ts';

const ANY_DEPTH = 1000;

/**
 * Returns the dated subfolders of the address, or else the folders that it matches.
 * @param isOneCopy do not look for dated subfolders
 */
export async function findRemoteFolders(at: string, place: BackupLocation, isOneCopy: boolean): Promise<ListedFile[]> {
  const listed = await place.list(at, { depth: ANY_DEPTH });
  const files = listed.filter((file) => isPattern(at) || file.at.startsWith(`${at}/`));
  const depth = at.split('/').length;
  const isSeries = !isOneCopy && !isPattern(at) && !isDated(posix.basename(at));
  const dated = isSeries ? foldersAt(depth + 1, files).filter((folder) => isDated(posix.basename(folder.at))) : [];
  return dated.length > 0 ? dated : foldersAt(depth, files);
}

/** A bucket has no folder times, so a folder is as recent as its latest file. */
function foldersAt(depth: number, files: readonly ListedFile[]): ListedFile[] {
  const inside = files.filter(({ at }) => at.split('/').length > depth);
  const groups = Map.groupBy(inside, ({ at }) => at.split('/', depth).join('/'));
  const now = Date.now();
  return [...groups].map(([at, own]) => ({
    at,
    size: own.reduce((sum, { size }) => sum + size, 0),
    mtimeMs: own.reduce((latest, { mtimeMs }) => Math.max(latest, Math.min(mtimeMs, now)), 0),
  }));
}
