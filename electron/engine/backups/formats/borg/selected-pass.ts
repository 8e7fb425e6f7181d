/** Streams selected files of a Borg archive. `export-tar` has no attributes or ACLs, so they come from the metadata. */
import { randomUUID } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { EntryVisitor } from '../../core/file-pass.ts';
import { plainPath } from '../../streamed/entry-tree.ts';
import type { ListedEntry } from '../plan-extraction.ts';
import { RecentResult } from '../recent-result.ts';
import type { SelectableSnapshot } from '../stream-selection.ts';
import { readArchiveOwners } from './archive-owners.ts';
import { corruptFileFinder } from './find-corrupt-files.ts';
import type { BorgRunner } from './run-borg.ts';

interface ListedArchive {
  run: BorgRunner;
  archive: string;
  /** Identifies its content. */
  key: string;
  home: string;
  entries: readonly ListedEntry[];
}

const recentOwners = new RecentResult<Awaited<ReturnType<typeof readArchiveOwners>>>();

/** Borg trims the lines of a pattern file. It only moves a file's content to its hard link if the file is excluded. */
const isExcludable = ({ name, type }: ListedEntry): boolean =>
  type !== 'folder' && !/\p{Cc}/u.test(name) && name === name.trim();

export function openSelectable({ run, archive, key, home, entries }: ListedArchive): SelectableSnapshot {
  // Borg does not promise that its debug commands are stable.
  const dumpOwners = () => readArchiveOwners(run.print(['debug', 'dump-archive', archive, '-']));
  return {
    entries,
    findCorruptFiles: (...args) => corruptFileFinder(run, { archive, home }, entries.filter(isExcludable))(...args),
    readOwners: () => recentOwners.of(key, dumpOwners).catch(() => null),
    pass: (isWanted) => async (visit, context, isRepeated) => {
      // A name that the listing did not preserve could not be included by a pattern, so the others are excluded.
      const unwanted = entries.filter((entry) => isExcludable(entry) && !isWanted(entry.name));
      const patterns = join(home, randomUUID());
      writeFileSync(patterns, unwanted.map(({ name }) => `pf:${name}\n`).join(''));
      const selecting: EntryVisitor = (entry) => (isWanted(plainPath(entry.name) ?? entry.name) ? visit(entry) : null);
      selecting.ready = visit.ready;
      try {
        await run.passOver(archive, ['--exclude-from', patterns])(selecting, context, isRepeated);
      } finally {
        rmSync(patterns, { force: true });
      }
    },
  };
}
