/** Writes the pattern file that excludes entries from a read of Borg. They can be millions, so it is written in pieces. */
import { appendFileSync, writeFileSync } from 'node:fs';
import type { PathFilter } from '../../core/restore-scope.ts';
import type { ListedEntry } from '../plan-extraction.ts';

const LINES_PER_WRITE = 4096;

/** Borg trims the lines of a pattern file. It only moves a file's content to its hard link if the file is excluded. */
export const isExcludable = ({ name, type }: ListedEntry): boolean =>
  type !== 'folder' && !/\p{Cc}/u.test(name) && name === name.trim();

export function writeExclusions(path: string, entries: Iterable<ListedEntry>, isWanted: PathFilter): void {
  const lines: string[] = [];
  writeFileSync(path, '');
  for (const entry of entries) {
    if (isWanted(entry.name) || !isExcludable(entry)) continue;
    if (lines.push(`pf:${entry.name}\n`) === LINES_PER_WRITE) appendFileSync(path, lines.splice(0).join(''));
  }
  appendFileSync(path, lines.join(''));
}
