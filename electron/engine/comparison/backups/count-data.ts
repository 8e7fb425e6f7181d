/** Counts the lasting files and rows of a backup and of production alike, for the comparison with the previous backup. */
import { capitalize } from '../../../contract/wording.ts';
import { seriesOfTable } from '../previous/changes-of-tables.ts';
import { isComparedTable } from '../previous/rows/column-roles.ts';
import type { CountedData, CountedItem } from '../../backups/core/production-witness.ts';
import { NOT_OWN_DATA } from '../../backups/names/folders.ts';
import { isInTransientFolder, isTransientFile } from '../../backups/names/transient-data.ts';
import { parentOf } from '../../backups/streamed/entry-tree.ts';
import type { MeasuredDatabase } from '../databases/measured.ts';
import { timelineOf } from '../databases/timeline.ts';
import { isMeasuredAfter } from '../files/backup-rules.ts';
import { nameOfItem, titleOfItem } from '../files/labels.ts';
import { type MeasuredTree, treesOf } from '../files/measured.ts';
import { isDatabaseFile, lineageOf } from '../files/paths.ts';
import { engineOf } from '../../databases/registry.ts';
import { compareBackups, type MeasuredBackups } from './compare-backups.ts';
import { mergeRestores } from './measured-restore.ts';
import type { RestoreMeasurement } from './restore-measurement.ts';
import type { ComparisonRow } from '../../../contract/production-comparison.ts';

type Counted = Omit<CountedItem, 'differs'>;

/** Returns null unless both the backup and a baseline have measured what each step restores. */
export function countData(
  measurements: readonly RestoreMeasurement[],
  known: Omit<MeasuredBackups, 'restores' | 'now'>,
): CountedData | null {
  const { deployment, excluded, selected } = known;
  const baselines = [selected.baseline.measurement, ...selected.history];
  const trees = baselines.map(({ files }) => files);
  const databases = baselines.flatMap((one) => one.databases).filter((entry) => entry.kind === 'database');
  const treesOfItem = (id: string): MeasuredTree[] =>
    treesOf(trees, id).filter(({ incomplete }) => incomplete === undefined);
  const databasesOf = (id: string): MeasuredDatabase[] => databases.filter(({ item }) => item === id);
  const isInBoth = ({ kind, item }: { kind: string; item: string }): boolean =>
    kind !== 'unmeasured' && treesOfItem(item).length + databasesOf(item).length > 0;
  // A database server rewrites its files all the time.
  const ignored = [...excluded, ...deployment.data.flatMap(({ id, files_of }) => (files_of === null ? [] : id))];
  const isCounted = (entry: { kind: string; item: string }): boolean =>
    isInBoth(entry) && !ignored.includes(entry.item);
  const restores = measurements.map((measurement) => measurement.result());
  if (restores.length === 0 || !restores.every((one) => [...one.files, ...one.databases].some(isInBoth))) return null;

  let rows: ComparisonRow[] | undefined;
  const withDiffers = (item: string, counted: Counted): CountedItem => ({
    ...counted,
    differs() {
      rows ??= compareBackups({ ...known, restores, now: 0 }).rows;
      return rows.some(({ difference }) => difference?.data_item === item && difference.effect === 'not-ready');
    },
  });
  const found = mergeRestores(restores);
  const items = [...found.files, ...found.databases].filter(isCounted).flatMap((entry) => {
    const { item } = entry;
    if (entry.kind === 'tree') return countFiles(entry, treesOfItem(item)).map((one) => withDiffers(item, one));
    return entry.kind === 'database' ? withDiffers(item, countRows(entry, databasesOf(item))) : [];
  });
  const ids = items.map(({ id }) => id);
  return { items, parts: measurements.flatMap((measurement) => measurement.listDatabaseParts(ids)) };
}

function add(counts: Map<string, number>, names: readonly string[], count: number): void {
  for (const name of ['', ...names]) counts.set(name, (counts.get(name) ?? 0) + count);
}

/** An emptied file counts as lost. A git repository counts as one, because git gc removes most of its files. */
function countTree({ named, groups }: MeasuredTree) {
  const single = named
    .filter(({ type, size, path }) => type === 'file' && size > 0 && !isTransientFile(path) && !isDatabaseFile(path))
    .map(({ path, size }) => ({ folder: parentOf(path), files: 1, bytes: size }));
  const files = new Map<string, number>();
  const repositories = new Set<string>();
  let bytes = 0;
  for (const [folder, some] of Map.groupBy([...single, ...groups], (one) => one.folder)) {
    const repository = /^.*?[^/]\.git(?=\/|$)/su.exec(folder)?.[0];
    if (repository !== undefined) repositories.add(repository);
    if (isInTransientFolder(`${folder}/`) || NOT_OWN_DATA.test(`${folder}/`)) continue;
    const count = some.reduce((sum, one) => sum + one.files, 0);
    add(files, lineageOf(folder), count);
    bytes += some.reduce((sum, one) => sum + one.bytes, 0);
  }
  return { files, bytes, repositories: new Map([['', repositories.size]]) };
}

function countFiles(tree: MeasuredTree, baselines: readonly MeasuredTree[]): Counted[] {
  const { item } = tree;
  const later = baselines.toSorted((a, b) => a.at - b.at).find((baseline) => isMeasuredAfter(baseline, tree));
  const production = later && countTree(later);
  const { files, bytes, repositories } = countTree(tree);
  const titleOf = (name: string): string => (name === '' ? titleOfItem(item) : `Folder ${nameOfItem(item)}/${name}`);
  return [
    { id: item, kind: 'files', unit: ['file', 'files'], titleOf, backup: files, bytes, production: production?.files },
    {
      id: `repositories in ${item}`,
      kind: 'repositories',
      unit: ['git repository', 'git repositories'],
      titleOf,
      backup: repositories,
      production: production?.repositories,
    },
  ];
}

function countTables({ tables }: MeasuredDatabase): Map<string, number> {
  const counts = new Map([['', 0]]);
  for (const { name, rows } of tables)
    if (isComparedTable(name)) add(counts, [seriesOfTable(name)], rows?.estimate ?? 0);
  return counts;
}

function countRows(database: MeasuredDatabase, baselines: readonly MeasuredDatabase[]): Counted {
  const { group, item } = engineOf(database.engine).measuring.units;
  const { after } = timelineOf(baselines, database);
  return {
    id: database.item,
    kind: 'database',
    unit: [item, `${item}s`],
    titleOf: (name) => (name === '' ? `Database ${database.name}` : `${capitalize(group)} ${name} in ${database.name}`),
    backup: countTables(database),
    production: after?.tables.every(({ rows }) => rows !== null) === true ? countTables(after) : undefined,
  };
}
