/** When a folder of plain files was made. The times of its files do not tell: rsync keeps those of the originals. */
import { statSync } from 'node:fs';
import { isFolder } from '../../base/files/file-access.ts';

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
