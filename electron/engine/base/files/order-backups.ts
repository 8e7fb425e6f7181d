/** Backups by the date in their names: copying a folder gives every file in it a new time. */
import { basename, dirname } from 'node:path';
import { parseTimeInName } from './date-in-name.ts';
import { isCompanionFile } from './is-companion-file.ts';
import { hasUnfinishedName } from './unfinished.ts';

/** The time zone furthest ahead. A later date in a name does not say when the file was made. */
const AHEAD_MS = 26 * 3_600_000;

/** Newest first, without checksum files and unfinished copies. */
export function orderBackups(found: readonly { path: string; mtime: number }[]): string[] {
  return found
    .filter(({ path }) => !(hasUnfinishedName(path) || isCompanionFile(path)))
    .map(({ path, mtime }) => {
      const named = parseTimeInName(basename(path)) ?? parseTimeInName(basename(dirname(path)));
      return { path, mtime, made: named === null || named.from > mtime + AHEAD_MS ? mtime : named.from };
    })
    .sort((a, b) => b.made - a.made || b.mtime - a.mtime)
    .map(({ path }) => path);
}
