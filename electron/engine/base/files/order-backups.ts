/** Sorts backups by the date in their names, because copying a folder resets the mtime of every file. */
import { basename, dirname } from 'node:path';
import { parseTimeInName } from './date-in-name.ts';
import { isCompanionFile } from './is-companion-file.ts';
import { hasUnfinishedName } from './unfinished.ts';

/** Largest time zone difference. A date in a name that is further ahead of the mtime cannot be the creation time. */
const AHEAD_MS = 26 * 3_600_000;

/** Returns the backups, latest first. Checksum files and unfinished backups are excluded. */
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
