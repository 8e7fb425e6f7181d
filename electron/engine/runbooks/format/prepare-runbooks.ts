/** Reads runbooks ahead of their use: what a program carries so that its start does not wait for them. */
import { join } from 'node:path';
import { digestOf, readBesideOnDisk } from './includes.ts';
import { runbookPaths } from './library.ts';
import { parseRunbook } from './parse.ts';
import { readRunbookBytes } from './read-runbook.ts';
import type { PreparedRunbooks } from './prepared.ts';

/** Every sound runbook below a folder. A broken one is left out: opening it shows its errors. */
export function prepareRunbooks(folder: string): PreparedRunbooks {
  return Object.fromEntries(
    runbookPaths(folder).flatMap((relative) => {
      const path = join(folder, relative);
      const bytes = readRunbookBytes(path);
      const { draft: _draft, origins: _origins, ...read } = parseRunbook(bytes, '', readBesideOnDisk(path));
      return read.runbook === null ? [] : [[digestOf(bytes), read]];
    }),
  );
}
