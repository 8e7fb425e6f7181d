/**
 * Determines when a plain-file backup was taken. rsync preserves source timestamps, so they are used only if the folder
 * name has no date.
 */
import { basename } from 'node:path';
import { statSync } from 'node:fs';
import { isFolder, listFiles } from '../../base/files/file-access.ts';
import { isDated } from '../../backups/names/series.ts';

/** rsnapshot naming, where daily.0 is the latest. */
export const ROTATED = /(?<=(?:hourly|daily|weekly|monthly|yearly|alpha|beta|gamma|delta)\.)\d+$/u;

/** Treats daily.1 as older than daily.0, even if copying changed their timestamps. */
export function timeOfFolder(path: string): number {
  const own = statSync(path).mtimeMs;
  for (let turn = Number(ROTATED.exec(path)?.[0] ?? 0) - 1; turn >= 0; turn--) {
    const newer = path.replace(ROTATED, String(turn));
    if (isFolder(newer)) return Math.min(own, timeOfFolder(newer) - 1000);
  }
  return own;
}

/** An undated mirror is at least as recent as its latest file. */
export function measureFolder(path: string): { size: number; mtimeMs: number } {
  const files = listFiles(path);
  const now = Date.now();
  const size = files.reduce((sum, file) => sum + file.size, 0);
  if (isDated(basename(path)) || files.length === 0) return { size, mtimeMs: timeOfFolder(path) };
  return { size, mtimeMs: files.reduce((latest, { mtimeMs }) => Math.max(latest, Math.min(mtimeMs, now)), 0) };
}
