/** Streams selected files of a Borg archive. `export-tar` has no attributes or ACLs, so they come from the metadata. */
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ReadonlyList } from '../../core/packed-list.ts';
import type { EntryVisitor } from '../../core/file-pass.ts';
import { plainPath } from '../../streamed/entry-tree.ts';
import type { ListedEntry } from '../plan-extraction.ts';
import { RecentResult } from '../recent-result.ts';
import type { SelectableSnapshot } from '../stream-selection.ts';
import { readArchiveOwners } from './archive-owners.ts';
import { corruptFileFinder } from './find-corrupt-files.ts';
import type { BorgRunner } from './run-borg.ts';
import { writeExclusions } from './write-exclusions.ts';

interface ListedArchive {
  run: BorgRunner;
  archive: string;
  /** Identifies its content. */
  key: string;
  home: string;
  entries: ReadonlyList<ListedEntry>;
}

const recentOwners = new RecentResult<Awaited<ReturnType<typeof readArchiveOwners>>>();

export function openSelectable({ run, archive, key, home, entries }: ListedArchive): SelectableSnapshot {
  // Borg does not promise that its debug commands are stable.
  const dumpOwners = () => readArchiveOwners(run.print(['debug', 'dump-archive', archive, '-']));
  return {
    entries,
    findCorruptFiles: corruptFileFinder(run, { archive, home }, entries),
    readOwners: () => recentOwners.of(key, dumpOwners).catch(() => null),
    pass: (isWanted) => async (visit, context, isRepeated) => {
      // A name that the listing did not preserve could not be included by a pattern, so the others are excluded.
      const patterns = join(home, randomUUID());
      writeExclusions(patterns, entries, isWanted);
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
