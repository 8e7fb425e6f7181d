/** Parses the built-in runbooks at build time to speed up startup. */
import { join } from 'node:path';
import { digestOf, readBesideOnDisk } from './includes.ts';
import { runbookPaths } from './library.ts';
import { parseRunbook } from './parse.ts';
import { readRunbookBytes } from './read-runbook.ts';
import { type PreparedRunbooks, toPrepared } from './prepared-form.ts';

/** Parses every valid runbook below a folder. Invalid ones are skipped, and report their errors when opened. */
export function prepareRunbooks(folder: string): PreparedRunbooks {
  return Object.fromEntries(
    runbookPaths(folder).flatMap((relative) => {
      const path = join(folder, relative);
      const bytes = readRunbookBytes(path);
      const { draft: _draft, origins: _origins, ...read } = parseRunbook(bytes, '', readBesideOnDisk(path));
      return read.runbook === null ? [] : [[digestOf(bytes), toPrepared(read, read.runbook)]];
    }),
  );
}
