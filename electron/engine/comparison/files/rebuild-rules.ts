/** A rebuilt system must have its backup's files, apart from what the started application has changed or cleaned up. */
import { parentOf } from '../../backups/streamed/entry-tree.ts';
import { isMeasuredAfter } from './backup-rules.ts';
import type { FileRules } from './findings.ts';
import type { MeasuredTree, TreeEntry } from './measured.ts';
import { LIKENESS, Moves } from './moves.ts';
import { fileNameOf, lineageOf } from './paths.ts';
import { TreeIndex, wholeSeconds } from './tree-index.ts';

/** Applications empty such folders when they start. Nothing measurable tells that from wiping their data. */
const WORK_FOLDER = /(?:^|\/)[._]*(?:te?mp|(?:py)?caches?|sessions?|queues?|spool|locks?|logs?)_*(?:\/|$)/iu;

/** Stores that number their files, such as LevelDB, replace some of them at each start. */
const seriesOf = (path: string): string =>
  `${parentOf(path)}/${fileNameOf(path).replace(/[a-z\d]+/giu, (word) => (/\d/u.test(word) ? '#' : word))}`;

/** @param wasRestored Whether a path was there before the services started. */
export function rebuildRules(
  backup: TreeIndex,
  rebuilt: TreeIndex,
  history: readonly MeasuredTree[],
  wasRestored: (path: string) => boolean,
): FileRules {
  const added = rebuilt.tree.named.filter((entry) => !backup.has(entry));
  const renamed = new Moves(
    rebuilt.files.filter((file) => backup.find(file) !== 'present'),
    (file) => `${parentOf(file.path)}/${LIKENESS.untouched(file)}`,
  );
  const continued = new Set(added.map(({ path }) => seriesOf(path)));
  const later = history.findLast((tree) => tree.incomplete === undefined && isMeasuredAfter(tree, backup.tree));
  const production = later && new TreeIndex(later);
  // An application that starts in an empty folder also creates files, which must not explain the absent ones.
  const remaining = backup.files.filter((file) => rebuilt.has(file)).length;
  const isRestored = remaining > 0;
  // A service that removes most of its data has not accepted it.
  const keepsMost = remaining * 2 > backup.files.length;

  const isWrittenSince = (now: TreeEntry, before: TreeEntry): boolean =>
    now.mtime === now.ctime || (now.mtime > backup.tree.at && wholeSeconds(now.mtime) > wholeSeconds(before.mtime));

  return {
    absent(file) {
      if (production?.find(file) === 'absent') return 'cleaned';
      if (!isRestored) return 'missing';
      if (WORK_FOLDER.test(parentOf(file.path))) return 'cleaned';
      const top = lineageOf(file.path).find((path) => rebuilt.get(path) === undefined);
      if (top === undefined) return 'missing';
      // A restore to the wrong level moves files too, so only a rename within its folder counts.
      if (renamed.claim(file)) return 'moved';
      if (continued.has(seriesOf(top))) return 'replaced';
      return keepsMost && wasRestored(file.path) ? 'removed' : 'missing';
    },
    differing(file, now) {
      if (now === undefined) return 'undated';
      if (WORK_FOLDER.test(parentOf(file.path)) || /(?:^|[./])log(?:$|[.-])/iu.test(file.path)) return 'changed';
      return now.size > 0 && isWrittenSince(now, file) ? 'changed' : 'altered';
    },
    grouped({ folder }, presence) {
      if (isRestored && WORK_FOLDER.test(folder)) return 'cleaned';
      return presence === 'absent' ? 'missing' : 'undated';
    },
  };
}
