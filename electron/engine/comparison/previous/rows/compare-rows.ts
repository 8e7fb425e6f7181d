/** Compares the rows of all databases in two backups, against the history of their series. */
import { untaggedPattern } from '../../../backups/names/series.ts';
import type { LocatedChange } from '../change.ts';
import type { CountedBackup, DatabaseCounts } from '../counts.ts';
import { judgeRows } from './judge-rows.ts';
import { type MatchedTable, matchTables } from './match-rows.ts';
import type { TableHistory } from './usual-changes.ts';

export interface DatabasePair {
  path: string[];
  before: DatabaseCounts;
  now: DatabaseCounts;
}

/** The earlier backups of a series. Their digests are only read if a table has changed a lot. */
export interface SeriesPast {
  /** Returns the trusted backups up to the reference backup, oldest first. */
  trusted(): (CountedBackup & { isAccepted: boolean })[];
  /** Returns the previous backup, unless that is the reference backup. */
  previous(): CountedBackup | undefined;
  /** Time of the first backup with an alarm since the reference backup. Waiting must not make its changes look usual. */
  alarmMs?: number | undefined;
  /** False if the restore of the current backup failed. */
  isComplete: boolean;
}

export const NO_PAST: SeriesPast = { trusted: () => [], previous: () => undefined, isComplete: true };

type PairDatabases = (before: CountedBackup, now: CountedBackup) => DatabasePair[];
type TablesById = Map<string, MatchedTable>;

/** The folders above a nested dump can have a new name every night. */
const idOf = (path: readonly string[], { name }: MatchedTable): string =>
  `${untaggedPattern(path.at(-1)?.replace(/^.*\//u, '') ?? '')}\0${name}`;

export function compareRows(
  [before, now]: readonly [CountedBackup, CountedBackup],
  past: SeriesPast,
  pair: PairDatabases,
): { changes: LocatedChange[]; notCompared: string[] } {
  const match = (from: CountedBackup, to: CountedBackup) =>
    pair(from, to).flatMap(({ path, ...sides }) =>
      matchTables(sides.before, sides.now).map((table) => ({ path, table })),
    );
  const index = (from: CountedBackup | undefined, to: CountedBackup | undefined): TablesById =>
    new Map((from && to ? match(from, to) : []).map(({ path, table }) => [idOf(path, table), table]));
  const readSeries = () => {
    const trusted = past.trusted();
    const previous = past.previous();
    const steps = trusted.slice(1).map((copy, at) => ({
      tables: index(trusted[at], copy),
      spanMs: copy.madeMs - (trusted[at]?.madeMs ?? 0),
      isAccepted: copy.isAccepted,
    }));
    return { steps, until: index(before, previous), since: index(previous, now) };
  };
  let series: ReturnType<typeof readSeries> | undefined;
  const historyOf = (id: string): TableHistory => {
    const { steps, until, since } = (series ??= readSeries());
    return {
      steps: steps.flatMap(({ tables, ...step }) => {
        const changes = tables.get(id)?.measure() ?? null;
        return changes === null ? [] : [{ ...step, changes }];
      }),
      spanMs: (past.alarmMs ?? now.madeMs) - before.madeMs,
      untilPrevious: until.get(id)?.measure() ?? null,
      sincePrevious: since.get(id)?.measure() ?? null,
    };
  };
  const changes: LocatedChange[] = [];
  const notCompared: string[] = [];
  for (const { path, table } of match(before, now)) {
    const measured = table.measure();
    let history: TableHistory | undefined;
    const readHistory = (): TableHistory => (history ??= historyOf(idOf(path, table)));
    if (measured === null) notCompared.push(table.name);
    else changes.push(...judgeRows(table, measured, readHistory, past.isComplete).map((one) => ({ ...one, path })));
  }
  return { changes, notCompared };
}
