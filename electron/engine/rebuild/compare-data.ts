/** Compares the data of a rebuilt system with its backups, and those with production. No side effects. */
import type { RestoredTarget } from '../../contract/check.ts';
import type { ComparisonRow } from '../../contract/production-comparison.ts';
import type { DataItem } from '../../contract/snapshot.ts';
import { compareMeasurements } from '../comparison/compare.ts';
import { noteNewerDatabases } from '../comparison/database-newer.ts';
import { withLatestDates, withOrigins } from '../comparison/databases/origins.ts';
import { type Measurement, NOTHING_MEASURED } from '../comparison/measurement.ts';
import type { Occasion } from '../comparison/occasion.ts';
import { treesOf } from '../comparison/files/measured.ts';
import { notCompared } from '../comparison/rows.ts';
import type { SelectedBaseline } from '../comparison/store.ts';
import { backupOccasion } from '../comparison/backups/compare-backups.ts';
import { type MeasuredRestore, mergeRestores } from '../comparison/backups/measured-restore.ts';
import { findUncovered } from '../snapshots/checks/judge-coverage.ts';
import { unmeasuredDatabase } from '../comparison/databases/measured.ts';
import { serverOf } from '../runbooks/system-file/rebuild/data-of-target.ts';

export type MeasuredData = Pick<Measurement, 'files' | 'databases'>;

/** What the restore steps of a run took from their backups. */
export interface RunRestores {
  targets: readonly RestoredTarget[];
  restores: readonly MeasuredRestore[];
}

export interface DataSides extends RunRestores {
  selected: SelectedBaseline;
  rebuilt: MeasuredData;
  /** That of the comparison with production. */
  occasion: Occasion;
}

export interface DataRows {
  rows: ComparisonRow[];
  /** The part of each data item that one of the sides could not measure. */
  uncompared: ComparisonRow['part'][];
  /** The differences that another measurement of the rebuilt system could remove. */
  ofRebuild: string[];
}

export function compareData(sides: DataSides): DataRows {
  const { targets, occasion } = sides;
  const restores = [...sides.restores, restoredByOperator(sides)];
  const { deployment, excluded } = occasion;
  const restoredIds = new Set(restores.flatMap(({ items }) => items));
  const restored = deployment.data.filter(({ id }) => restoredIds.has(id) && !excluded.includes(id));
  const uncovered = findUncovered(deployment, targets, excluded).filter(({ id }) => !restoredIds.has(id));
  const backups = mergeRestores(restores.map((restore) => withVeleroFiles(restore, sides.rebuilt)));
  const results = [...restored.map((item) => compareItem(item, backups, sides)), compareSurroundings(sides)];
  const { baseline, history } = sides.selected;
  const notes = noteNewerDatabases({ expected: baseline.measurement, found: backups, history }, occasion);
  const production = select(baseline.measurement, (id) => uncovered.some((item) => item.id === id));
  return {
    rows: [...results.flatMap(({ rows }) => rows), ...compareBackup(production, NOTHING_MEASURED, sides), ...notes],
    uncompared: results.flatMap(({ uncompared }) => uncompared),
    ofRebuild: results.flatMap(({ ofRebuild }) => ofRebuild),
  };
}

/** A person restores an operator's database that has no restore step, so it is compared with production itself. */
function restoredByOperator({ restores, occasion: { deployment } }: DataSides): MeasuredRestore {
  const operated = deployment.data
    .filter((item) => serverOf(deployment, item)?.placement === 'operator')
    .filter(({ id }) => !restores.some(({ items }) => items.includes(id)));
  const databases = operated.map((item) => unmeasuredDatabase(item, 'It was restored manually.'));
  return { items: operated.map(({ id }) => id), files: [], databases, period: null, made_ms: null };
}

/** What Velero has restored is compared with production like the content of a backup. */
function withVeleroFiles(restore: MeasuredRestore, rebuilt: MeasuredData): MeasuredRestore {
  const { is_by_velero, period } = restore;
  if (is_by_velero !== true || period === null) return restore;
  const files = restore.files.map((unmeasured) => {
    const [tree] = treesOf([rebuilt.files], unmeasured.item);
    const backup = { started: period.startedMs, separate: [] };
    return tree === undefined ? unmeasured : { ...tree, at: period.endedMs, backup };
  });
  return { ...restore, files };
}

function select({ files, databases }: MeasuredData, isWanted: (item: string) => boolean): Measurement {
  return {
    ...NOTHING_MEASURED,
    files: files.filter(({ item }) => isWanted(item)),
    databases: databases.filter(({ item }) => isWanted(item)),
  };
}

const idsOf = (rows: readonly ComparisonRow[]): string[] => rows.flatMap(({ difference }) => difference?.id ?? []);

function compareBackup(expected: Measurement, found: Measurement, { selected, occasion }: DataSides): ComparisonRow[] {
  return compareMeasurements(
    { expected, found, history: selected.history },
    backupOccasion(occasion.deployment, occasion.excluded),
  );
}

/** Compares what comes from the snapshot: database settings and accounts, mounted files and the containers' own files. */
function compareSurroundings({ selected, rebuilt, occasion }: DataSides): DataRows {
  const others = new Set([...occasion.deployment.data.map(({ id }) => id), ...occasion.excluded]);
  const isSurrounding = (item: string): boolean => !others.has(item) && /^(?:server|container|file):/u.test(item);
  const expected = select(selected.baseline.measurement, isSurrounding);
  const rows = compareMeasurements(
    { expected, found: select(rebuilt, isSurrounding), history: selected.history },
    occasion,
  );
  return { rows, uncompared: [], ofRebuild: idsOf(rows) };
}

function compareItem(item: DataItem, backups: Measurement, sides: DataSides): DataRows {
  const { selected, restores, occasion } = sides;
  const { baseline, history } = selected;
  const isItem = (id: string): boolean => id === item.id;
  const production = select(baseline.measurement, isItem);
  const backup = select(backups, isItem);
  const rebuilt = select(sides.rebuilt, isItem);
  const isOfServer = item.files_of !== null;
  if (!isOfServer && production.files.length + production.databases.length === 0) return lacksBaseline(item);

  // A database that was restored as files or imported has no measured backup, so it is compared with production itself.
  const isDirect = backup.databases.some(({ kind }) => kind === 'unmeasured');
  backup.databases = isDirect ? [] : withLatestDates(backup.databases, rebuilt.databases);
  const lacking = compareBackup(isDirect ? { ...production, databases: [] } : production, backup, sides);

  // A database server rewrites its files when it starts, so its databases are compared instead.
  if (isOfServer) for (const side of [production, backup, rebuilt]) side.files = [];
  const withBackup = { expected: backup, found: rebuilt, history: [...history, baseline.measurement] };
  const lost = compareMeasurements(withBackup, { ...occasion, reference: 'backup' });

  const period = restores.findLast(({ items }) => items.includes(item.id))?.period ?? undefined;
  const dated = { ...rebuilt, databases: withOrigins(rebuilt.databases, backup.databases, () => period) };
  const changed = compareMeasurements({ expected: production, found: dated, history }, occasion);
  return {
    rows: withoutRepeats([...joinContentRows(lacking, lost), ...changed]),
    uncompared: [production, backup, rebuilt].flatMap(listUnmeasured),
    ofRebuild: idsOf([...lost, ...changed]),
  };
}

function lacksBaseline({ kind, name }: DataItem): DataRows {
  const part = kind === 'database' ? 'databases' : 'files';
  const row = notCompared(
    { part, item: name, production: 'Not measured', found: 'Restored' },
    'The baseline lacks it. Refresh the system.',
  );
  return { rows: [row], uncompared: [part], ofRebuild: [] };
}

function listUnmeasured({ files, databases }: MeasuredData): DataRows['uncompared'] {
  const parts: DataRows['uncompared'] = [];
  if (files.some((entry) => entry.kind !== 'tree' || entry.incomplete !== undefined)) parts.push('files');
  if (databases.some(({ kind }) => kind === 'unmeasured')) parts.push('databases');
  return parts;
}

const isSound = ({ result }: ComparisonRow): boolean => result === 'matches' || result === 'expected';

/**
 * Gives an item one row from production to the rebuild. It is only sound if both halves are.
 * @param lacking The backup against production.
 * @param lost The rebuild against the backup.
 */
function joinContentRows(lacking: readonly ComparisonRow[], lost: readonly ComparisonRow[]): ComparisonRow[] {
  const findings = [...lacking, ...lost].filter((row) => !isSound(row));
  if (findings.length > 0) return findings;
  const joined = lacking.map((first) => {
    const second = lost.find(({ item }) => item === first.item);
    if (second === undefined) return first;
    const explained = first.result === 'expected' ? first : second;
    return { ...explained, production: first.production, found: second.found };
  });
  return [...joined, ...lost];
}

/** Keeps the first row about each thing, so a loss is attributed to the backup if that lacks it too. */
function withoutRepeats(rows: readonly ComparisonRow[]): ComparisonRow[] {
  const groups = Map.groupBy(rows, (row) => row.difference?.id ?? `${isSound(row)} ${row.item}`);
  return [...groups.values()].flatMap((group) => group.slice(0, 1));
}
