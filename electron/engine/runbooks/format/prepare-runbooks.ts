/** Parses the built-in runbooks at build time to speed up startup. */
import { join } from 'node:path';
import { digestOf, readBesideOnDisk } from './includes.ts';
import { runbookPaths } from './library.ts';
import { parseRunbook } from './parse.ts';
import { readRunbookBytes } from './read-runbook.ts';
import { toPrepared } from './prepared-form.ts';

/** Parses every valid runbook below a folder. Invalid ones are skipped, and report their errors when opened. */
export function prepareRunbooks(folder: string): Map<string, Buffer> {
  return new Map(
    runbookPaths(folder).flatMap((relative): [string, Buffer][] => {
      const path = join(folder, relative);
      const bytes = readRunbookBytes(path);
      const prepared = toPrepared(parseRunbook(bytes, '', readBesideOnDisk(path)));
      return prepared === null ? [] : [[digestOf(bytes), prepared]];
    }),
  );
}
