/** Compares two backups part by part. */
import type { ComparedCount, Comparison, BackupChange, LeftOutTable } from '../../../contract/comparison.ts';
import { capitalize, countOf, iso } from '../../../contract/wording.ts';
import { untaggedPattern } from '../../backups/names/series.ts';
import type { FoundChange, LocatedChange } from './change.ts';
import { findChangesOfFiles, renamerOf } from './changes-of-files.ts';
import { findChangesOfTables, listLeftOutTables, totalRows } from './changes-of-tables.ts';
import { isInTransientFolder, isTransientTable } from '../../backups/names/transient-data.ts';
import type { CountedBackup, Counts } from './counts.ts';
import { findSignsInFirstBackup, findSignsSince } from './ransomware-signs.ts';
import { compareRows, type DatabasePair, NO_PAST } from './rows/compare-rows.ts';

const MAX_CHANGES = 50;
const MAX_TOTALS = 6;

interface Found {
  changes: LocatedChange[];
  totals: ComparedCount[];
  leftOut: LeftOutTable[];
  databases: DatabasePair[];
}

export type Differences = Omit<Comparison, 'id' | 'is_accepted'>;

/** Returns the changes to report. */
export type SelectChanges = (changes: readonly LocatedChange[]) => readonly LocatedChange[];

const EVERY_CHANGE: SelectChanges = (changes) => changes;

function compareCounts(before: CountedBackup, now: CountedBackup): Found {
  const found: Found = { changes: [], totals: [], leftOut: [], databases: [] };
  compareParts(inShapeOf(now.counts, before.counts), inShapeOf(before.counts, now.counts), [], found);
  return found;
}

export function compareBackupCounts(
  before: CountedBackup,
  now: CountedBackup,
  past = NO_PAST,
  select = EVERY_CHANGE,
): Differences {
  const found = compareCounts(before, now);
  const rows = compareRows([before, now], past, (from, to) => compareCounts(from, to).databases);
  found.changes.push(...rows.changes);
  const changes = signsFirst(select(found.changes));
  const changed = changes.flatMap(({ count }) => (count === undefined ? [] : [{ ...count, is_warning: true }]));
  const totals = found.totals.filter(({ title }) => !changed.some((one) => one.title === title));
  const size = { title: 'Size', before: before.size, now: now.size, is_bytes: true, is_warning: false };
  return {
    before: { name: before.name, made_at: iso(before.madeMs) },
    changes: changes.map(({ kind, path, text }) => ({ kind, path, text })),
    counts: [...changed, ...totals.slice(0, MAX_TOTALS), size],
    ...(found.leftOut.length === 0 ? {} : { left_out: found.leftOut }),
    ...(rows.notCompared.length === 0 ? {} : { rows_not_compared: rows.notCompared }),
  };
}

/** Checks a backup that has no reference backup. Returns null unless it is suspicious on its own. */
export function examineFirstBackup({ counts }: CountedBackup, select = EVERY_CHANGE): Differences | null {
  const examine = ({ files, parts }: Counts, path: string[]): BackupChange[] => [
    ...(files === undefined ? [] : findSignsInFirstBackup(files)).map(({ kind, text }) => ({ kind, path, text })),
    ...parts.flatMap((part) => examine(part, [...path, part.name])),
  ];
  const changes = signsFirst(select(examine(counts, [])));
  return changes.length === 0 ? null : { before: null, changes, counts: [] };
}

function signsFirst<Change extends BackupChange>(changes: readonly Change[]): Change[] {
  const rank = ({ kind }: Change): number => Number(kind !== 'ransomware');
  return changes.toSorted((a, b) => rank(a) - rank(b)).slice(0, MAX_CHANGES);
}

/**
 * A zip with a single database is tested as that database. To compare it with a multi-file backup, treat it as an
 * archive with one part.
 */
function inShapeOf({ files, parts }: Counts, copy: Counts): Counts {
  const { database } = copy;
  const part = parts.find((one) => one.database !== undefined && one.database.units.item === database?.units.item);
  if (files === undefined || part === undefined) return copy;
  return {
    name: copy.name,
    files: { ...files, folders: [], settings: [], sampled: 0 },
    parts: [{ ...copy, name: part.name }],
  };
}

/** Parts that were opened in only one of the backups are not compared. */
function compareParts(before: Counts, now: Counts, path: string[], found: Found): void {
  const add = (changes: FoundChange[]): void => void found.changes.push(...changes.map((one) => ({ ...one, path })));
  const total = (things: string, had: number, has: number): void => {
    const title = path.length === 0 ? capitalize(things) : `${capitalize(things)} in ${now.name}`;
    if (had + has > 0) found.totals.push({ title, before: had, now: has, is_bytes: false, is_warning: false });
  };
  if (before.database !== undefined && now.database !== undefined) {
    add(findChangesOfTables(before.database, now.database));
    found.databases.push({ path, before: before.database, now: now.database });
    found.leftOut.push(...listLeftOutTables(before.database, now.database));
    if (path.length === 0 || !now.database.isLoose)
      total(`${now.database.units.item}s`, totalRows(before.database), totalRows(now.database));
  }
  if (before.files === undefined || now.files === undefined) return;
  add(findChangesOfFiles(before.files, now.files));
  total(
    now.parts.length === 0 ? 'files' : 'other files',
    before.files.folders[0]?.files ?? 0,
    now.files.folders[0]?.files ?? 0,
  );
  const { common } = before.files;
  const earlier = bySeries(before.parts, renamerOf(before.files, now.files));
  const present = bySeries(now.parts, (name) => name);
  const gone: Counts[] = [];
  for (const [series, part] of earlier) {
    const same = present.get(series);
    const inner = part.name.slice(common.length);
    if (isInTransientFolder(inner.replace(/\.git\//gu, '/')) || isTransientTable(inner.replace(/^.*\//u, '')))
      found.leftOut.push(...describeLeftOutPart(part, same));
    else if (same === undefined) gone.push(part);
    else compareParts(part, same, [...path, same.name], found);
  }
  // With many git repositories, an occasional deletion is normal.
  const isLoose = ({ database }: Counts): boolean => database?.isLoose === true;
  const isOrdinary = gone.filter(isLoose).length < before.parts.filter(isLoose).length / 4;
  add(gone.filter((part) => !isOrdinary || !isLoose(part)).map(describeGone));
  add(findSignsSince(before.files, now.files, gone.length > 0));
}

function describeLeftOutPart({ name, database }: Counts, now: Counts | undefined): LeftOutTable[] {
  if (database === undefined || database.isLoose) return [];
  return [{ name, before: totalRows(database), now: now?.database === undefined ? 0 : totalRows(now.database) }];
}

/** If an archive contains several dated dumps, the last one by name represents the series. */
function bySeries(parts: readonly Counts[], rename: (name: string) => string): Map<string, Counts> {
  const sorted = parts.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return new Map(sorted.map((part) => [untaggedPattern(rename(part.name)), part]));
}

function describeGone({ name, database, files }: Counts): FoundChange {
  const item = database?.units.item ?? 'file';
  const had = database === undefined ? files?.folders[0]?.files : totalRows(database);
  if (had === undefined) return { kind: 'gone', file: name, text: `The part ${name} is missing.` };
  return {
    kind: 'gone',
    cause: database?.isLoose === false ? 'deletion' : undefined,
    file: name,
    text: `The part ${name} is missing (previously ${countOf(had, item, `${item}s`)}).`,
    count: { title: `${capitalize(item)}s in ${name}`, before: had, now: 0, is_bytes: false },
  };
}
