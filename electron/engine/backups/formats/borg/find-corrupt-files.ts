/** Borg stops at the first corrupt chunk. So it is started again after each corrupt file, with the files that remain. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { selectNames } from '../../core/file-list.ts';
import { FaultError } from '../../core/fault.ts';
import { plainPath } from '../../streamed/entry-tree.ts';
import type { FindCorruptFiles } from '../corrupt-files.ts';
import type { ListedEntry } from '../plan-extraction.ts';
import type { BorgRunner } from './run-borg.ts';
import { isExcludable, writeExclusions } from './write-exclusions.ts';

/** Each one takes a start of Borg. */
const MAX_CORRUPT_FILES = 100;

/** @param entries In the archive's order. */
export function corruptFileFinder(
  run: BorgRunner,
  { archive, home }: { archive: string; home: string },
  entries: Iterable<ListedEntry>,
): FindCorruptFiles {
  return async (isWanted, context) => {
    const corrupt: string[] = [];
    const patterns = join(home, randomUUID());
    let remaining = new Set(selectNames(entries, (entry) => isExcludable(entry) && isWanted(entry.name)));
    while (remaining.size > 0) {
      if (corrupt.length === MAX_CORRUPT_FILES) return null;
      const isRemaining = remaining.has.bind(remaining);
      writeExclusions(patterns, entries, isRemaining);
      const failure = await run.tryExport(archive, ['--exclude-from', patterns], context);
      if (failure === null) break;
      if (!(failure.error instanceof FaultError) || failure.error.fault !== 'damaged') throw failure.error;
      const name = plainPath(failure.lastPath) ?? '';
      if (!remaining.has(name)) return null;
      corrupt.push(name);
      const names = [...remaining];
      remaining = new Set(names.slice(names.indexOf(name) + 1));
    }
    return corrupt;
  };
}
