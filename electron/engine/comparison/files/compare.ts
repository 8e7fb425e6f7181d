/** Compares the files of two measurements. No side effects. The rules are in docs/dev/spec/baseline-files.md. */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { declaredImageOf, type Deployment } from '../../../contract/snapshot.ts';
import { detectApplications } from '../../applications/detect.ts';
import type { Compared, Occasion } from '../occasion.ts';
import { type Cells, different, matching, notCompared } from '../rows.ts';
import { countOf } from '../../../contract/wording.ts';
import { backupRules, isMeasuredAfter } from './backup-rules.ts';
import { compareAccess, compareMount, comparePipes } from './compare-access.ts';
import { compareLayer } from './container-layer.ts';
import { contentRows } from './content-rows.ts';
import { traceFiles, type FileRules } from './findings.ts';
import { describeAmount, nameOfItem, titleOfItem, listSome } from './labels.ts';
import { type MeasuredFiles, type MeasuredTree, treesOf, type TreeEntry } from './measured.ts';
import { TreeIndex, wholeSeconds } from './tree-index.ts';
import { isCacheOrLog, isWithin, lineageOf, fileNameOf } from './paths.ts';
import { parentOf } from '../../backups/streamed/entry-tree.ts';
import { LIKENESS, Moves } from './moves.ts';

type Entry = MeasuredFiles[number];

export function compareFiles(
  { expected, found, history }: Compared<MeasuredFiles>,
  occasion: Occasion,
): ComparisonRow[] {
  // A database server rewrites its files all the time. Its databases are compared instead.
  const ofServers = occasion.deployment.data.flatMap(({ id, files_of }) => (files_of === null ? [] : id));
  return expected.flatMap((entry) => {
    if (ofServers.includes(entry.item)) return [];
    const others = found.filter(({ item }) => item === entry.item);
    return compareEntry(entry, others, history, occasion);
  });
}

function compareEntry(
  entry: Entry,
  others: MeasuredFiles,
  history: readonly MeasuredFiles[],
  occasion: Occasion,
): ComparisonRow[] {
  switch (entry.kind) {
    case 'unmeasured':
      return [notCompared(cellsOf(entry, others[0]), entry.reason)];
    case 'layer':
      return compareLayer(
        entry,
        others.find((other) => other.kind === 'layer'),
        occasion.excluded,
      );
    case 'mount':
      // The services part reports a service that has no container.
      return others.flatMap((other) =>
        other.kind === 'mount' && other.service === entry.service && other.target === entry.target
          ? compareMount(entry, other)
          : [],
      );
    case 'tree':
      return compareTree(entry, others[0], treesOf(history, entry.item), occasion);
  }
}

function cellsOf(expected: Entry, found: Entry | undefined): Cells {
  const describe = (entry?: Entry): string => (entry?.kind === 'tree' ? describeAmount(entry) : 'Not measured');
  return { part: 'files', item: titleOfItem(expected.item), production: describe(expected), found: describe(found) };
}

/** A job that never deletes keeps some old files, so only many count, and only if they outnumber production's. */
const MIN_FILES = 100;

/**
 * Finds the files that a restore would add to a volume or folder, although production never had them. No side effects.
 * @param production It was measured after the backup.
 */
function reportSurplus(
  production: TreeIndex,
  backup: TreeIndex,
  history: readonly MeasuredTree[],
  unneeded: readonly string[],
): ComparisonRow | null {
  const { item, files, groups, incomplete, host, hidden = [] } = production.tree;
  const limit = Math.max(MIN_FILES, files);
  if (backup.tree.files - files < limit || groups.length > 0 || incomplete !== undefined) return null;
  const startedMs = (backup.tree.backup?.started ?? backup.tree.at) - (host?.lag_ms ?? 0);
  const mayBeDeletedSince = ({ path }: TreeEntry): boolean => {
    const folders = ['', ...lineageOf(path)].flatMap((above) => production.get(above) ?? []);
    return (folders.at(-1)?.ctime ?? Infinity) >= startedMs;
  };
  const known = [production, ...history.map((tree) => new TreeIndex(tree))];
  const ignored = [...unneeded, ...hidden];
  const surplus = backup.files
    .filter((file) => !known.some((index) => index.has(file)) && !mayBeDeletedSince(file))
    .filter(({ path }) => !ignored.some((folder) => isWithin(path, folder)));
  if (surplus.length < limit) return null;
  const tops = new Set(surplus.flatMap(({ path }) => path.split('/', 1)));
  const found = `${countOf(surplus.length, 'file', 'files')} that production lacks (${listSome([...tops].sort())})`;
  return different(
    { part: 'files', item: titleOfItem(item), production: describeAmount(production.tree), found },
    { identity: [item, 'surplus'], effect: 'at-risk', data_item: item },
  );
}

function compareTree(
  expected: MeasuredTree,
  found: Entry | undefined,
  history: readonly MeasuredTree[],
  occasion: Occasion,
): ComparisonRow[] {
  const cells = cellsOf(expected, found);
  if (found?.kind === 'unmeasured') return [notCompared(cells, found.reason)];
  if (found?.kind !== 'tree') return [absentRow(expected, occasion)];
  const isBackup = occasion.subject === 'backup';
  // The content of a rebuilt system is compared with its backup.
  if (!isBackup && occasion.reference === 'production')
    return [...compareAccess(expected, found, occasion), ...comparePipes(expected, found)];
  if (found.incomplete !== undefined) return [notCompared(cells, found.incomplete)];

  // Only a baseline from after the backup shows what still exists.
  const later = isBackup ? [expected, ...history].find((tree) => isMeasuredAfter(tree, found)) : undefined;
  const reference = new TreeIndex(later ?? expected);
  const subject = new TreeIndex(found);
  const baselines = isBackup ? [...history, expected].sort((a, b) => a.at - b.at) : history;
  const top = occasion.deployment.data.find(({ id }) => id === expected.item)?.path ?? '';
  const wasRestored = (path: string): boolean => occasion.restoredFiles?.has(`${top}/${path}`) === true;
  const rules = isBackup
    ? backupRules(reference, subject, baselines)
    : rebuildRules(reference, subject, baselines, wasRestored);
  const unneeded = [
    ...reference.tree.caches,
    ...(found.hidden ?? []),
    ...((found.backup ?? expected.backup)?.separate ?? []),
    ...describedCaches(occasion.deployment, expected.item),
    ...(isBackup ? storedCaches(occasion.deployment, expected.item) : []),
    ...excludedInside(occasion.excluded, expected.item),
  ];
  const findExclusion = (path: string) => occasion.excludeRules?.find((rule) => rule.matches(`${top}/${path}`))?.place;
  const rows = contentRows(reference.tree, found, traceFiles(reference, subject, rules, unneeded), findExclusion);
  const surplus = later === undefined ? null : reportSurplus(reference, subject, baselines, unneeded);
  return surplus === null
    ? rows
    : [...rows.filter(({ result, raises }) => result !== 'expected' || raises !== undefined), surplus];
}

function absentRow(expected: MeasuredTree, { subject }: Occasion): ComparisonRow {
  const { item } = expected;
  const cells = cellsOf(expected, undefined);
  if (expected.files === 0) return matching({ ...cells, found: 'Nothing to restore' });
  const isBackup = subject === 'backup';
  return different(
    { ...cells, found: isBackup ? 'Missing: not in the backup' : 'Missing' },
    { identity: [item, 'absent'], effect: 'not-ready', data_item: isBackup ? item : undefined },
  );
}

const relativeTo = (folder: string, paths: readonly string[]): string[] =>
  paths.flatMap((path) => (path.startsWith(`${folder}/`) ? path.slice(folder.length + 1) : []));

function excludedInside(excluded: readonly string[], item: string): string[] {
  const ofData = excluded.filter((id) => /^(?:folder|file|database):/u.test(id));
  return relativeTo(nameOfItem(item), ofData.map(nameOfItem));
}

/** A server's snapshot has the caches that a service or a job runs from. Those with a tag may be absent anyway. */
function storedCaches({ storage }: Deployment, item: string): string[] {
  const stored = storage?.parts.flatMap((part) => (part.class === 'settings' ? part.path : [])) ?? [];
  return relativeTo(nameOfItem(item), stored).filter((folder) => isCacheOrLog(`${folder}/`));
}

/** Returns the folders in an item that need no backup according to the application's file. */
function describedCaches({ workloads }: Deployment, item: string): string[] {
  const applications = detectApplications(workloads.map(declaredImageOf));
  const paths = applications.flatMap(({ disposable }) => Object.keys(disposable));
  const mounts = workloads.flatMap(({ name, mounts: own }) =>
    own.filter(({ source, target }) => (source || name + target) === nameOfItem(item)),
  );
  return mounts.flatMap(({ target }) => relativeTo(target, paths));
}

/** Applications empty such folders when they start. Nothing measurable tells that from wiping their data. */
const WORK_FOLDER = /(?:^|\/)[._]*(?:te?mp|(?:py)?caches?|sessions?|queues?|spool|locks?|logs?)_*(?:\/|$)/iu;

/** Stores that number their files, such as LevelDB, replace some of them at each start. */
const seriesOf = (path: string): string =>
  `${parentOf(path)}/${fileNameOf(path).replace(/[a-z\d]+/giu, (word) => (/\d/u.test(word) ? '#' : word))}`;

/**
 * A rebuilt system must have its backup's files, apart from what the started application has changed or cleaned up.
 * @param wasRestored Whether a path was there before the services started.
 */
function rebuildRules(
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
