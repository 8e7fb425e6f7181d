/** Borg stops at the first corrupt chunk. So it is started again after each corrupt file, with the files that remain. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FaultError } from '../../core/fault.ts';
import { plainPath } from '../../streamed/entry-tree.ts';
import type { FindCorruptFiles } from '../corrupt-files.ts';
import type { ListedEntry } from '../plan-extraction.ts';
import type { BorgRunner } from './run-borg.ts';

/** Each one takes a start of Borg. */
const MAX_CORRUPT_FILES = 100;

/** @param files Those that a pattern can exclude, in the archive's order. */
export function corruptFileFinder(
  run: BorgRunner,
  { archive, home }: { archive: string; home: string },
  files: readonly ListedEntry[],
): FindCorruptFiles {
  return async (isWanted, context) => {
    const corrupt: string[] = [];
    const patterns = join(home, randomUUID());
    let remaining = new Set(files.map(({ name }) => name).filter(isWanted));
    while (remaining.size > 0) {
      if (corrupt.length === MAX_CORRUPT_FILES) return null;
      writeFileSync(patterns, files.flatMap(({ name }) => (remaining.has(name) ? [] : `pf:${name}\n`)).join(''));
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
