/** Compares the rows of all databases in two backups, against the history of their series. */
import type { CopyChange } from '../../../../contract/comparison.ts';
import { untaggedPattern } from '../../names/series.ts';
import type { CountedCopy, DatabaseCounts } from '../counts.ts';
import { judgeRows } from './judge-rows.ts';
import { type MatchedTable, matchTables, type RowChanges } from './match-rows.ts';
import type { TableHistory } from './usual-changes.ts';

export interface DatabasePair {
  path: string[];
  before: DatabaseCounts;
  now: DatabaseCounts;
}

/** The earlier backups of a series. Their digests are only read if a table has changed a lot. */
export interface SeriesPast {
  /** Returns the trusted backups up to the baseline, oldest first. */
  trusted(): (CountedCopy & { isAccepted: boolean })[];
  /** Returns the previous backup, unless that is the baseline. */
  previous(): CountedCopy | undefined;
  /** Time of the first backup with an alarm since the baseline. Waiting must not make its changes look usual. */
  alarmMs?: number | undefined;
  /** False if the restore of the current backup failed. */
  isComplete: boolean;
}

export const NO_PAST: SeriesPast = { trusted: () => [], previous: () => undefined, isComplete: true };

type PairDatabases = (before: CountedCopy, now: CountedCopy) => DatabasePair[];
type ChangesByTable = Map<string, RowChanges | null>;

/** The folders above a nested dump can have a new name every night. */
const idOf = (path: readonly string[], { name }: MatchedTable): string =>
  `${untaggedPattern(path.at(-1)?.replace(/^.*\//u, '') ?? '')}\0${name}`;

export function compareRows(
  [before, now]: readonly [CountedCopy, CountedCopy],
  past: SeriesPast,
  pair: PairDatabases,
): { changes: CopyChange[]; notCompared: string[] } {
  const match = (from: CountedCopy, to: CountedCopy) =>
    pair(from, to).flatMap(({ path, ...sides }) =>
      matchTables(sides.before, sides.now).map((table) => ({ path, table })),
    );
  const measure = (from: CountedCopy | undefined, to: CountedCopy | undefined): ChangesByTable =>
    new Map((from && to ? match(from, to) : []).map(({ path, table }) => [idOf(path, table), table.changes]));
  const readSeries = () => {
    const [trusted, previous] = [past.trusted(), past.previous()];
    const steps = trusted.slice(1).map((copy, index) => ({
      tables: measure(trusted[index], copy),
      spanMs: copy.madeMs - (trusted[index]?.madeMs ?? 0),
      isAccepted: copy.isAccepted,
    }));
    return { steps, until: measure(before, previous), since: measure(previous, now) };
  };
  let series: ReturnType<typeof readSeries> | undefined;
  const historyOf = (id: string): TableHistory => {
    const { steps, until, since } = (series ??= readSeries());
    return {
      steps: steps.flatMap(({ tables, ...step }) => {
        const changes = tables.get(id) ?? null;
        return changes === null ? [] : [{ ...step, changes }];
      }),
      spanMs: (past.alarmMs ?? now.madeMs) - before.madeMs,
      untilPrevious: until.get(id) ?? null,
      sincePrevious: since.get(id) ?? null,
    };
  };
  const tables = match(before, now);
  return {
    changes: tables.flatMap(({ path, table }) =>
      judgeRows(table, () => historyOf(idOf(path, table)), past.isComplete).map(({ kind, text }) => ({
        kind,
        path,
        text,
      })),
    ),
    notCompared: tables.filter(({ table }) => table.changes === null).map(({ table }) => table.name),
  };
}
