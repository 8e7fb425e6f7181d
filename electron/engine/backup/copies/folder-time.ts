/** When a folder of plain files was made. rsync keeps the times of the originals, so they count only if the name has no date. */
import { basename } from 'node:path';
import { statSync } from 'node:fs';
import { isFolder, listFiles } from '../../base/files/file-access.ts';
import { isDated } from '../names/series.ts';

/** As rsnapshot names its folders: daily.0 is the newest. */
export const ROTATED = /(?<=(?:hourly|daily|weekly|monthly|yearly|alpha|beta|gamma|delta)\.)\d+$/u;

/** daily.1 is older than daily.0, also where copying them has changed their times. */
export function timeOfFolder(path: string): number {
  const own = statSync(path).mtimeMs;
  for (let turn = Number(ROTATED.exec(path)?.[0] ?? 0) - 1; turn >= 0; turn--) {
    const newer = path.replace(ROTATED, String(turn));
    if (isFolder(newer)) return Math.min(own, timeOfFolder(newer) - 1000);
  }
  return own;
}

/** A mirror without a date is at least as recent as its latest file. */
export function measureFolder(path: string): { size: number; mtimeMs: number } {
  const [files, now] = [listFiles(path), Date.now()];
  const size = files.reduce((sum, file) => sum + file.size, 0);
  if (isDated(basename(path)) || files.length === 0) return { size, mtimeMs: timeOfFolder(path) };
  return { size, mtimeMs: files.reduce((latest, { mtimeMs }) => Math.max(latest, Math.min(mtimeMs, now)), 0) };
}
