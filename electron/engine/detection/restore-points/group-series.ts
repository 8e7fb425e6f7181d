/** Groups the discovered backups into series. */
import { parseTimeInName } from '../../base/files/date-in-name.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import type { FoundRestorePoints, FoundRestorePoint } from './find-restore-points.ts';
import {
  distinctPattern,
  escapePattern,
  exactPattern,
  isDated,
  isPattern,
  seriesPattern,
} from '../../backups/names/series.ts';
import { joinSuccessors, splitIntoSeries } from '../../backups/names/successors.ts';

export interface RestorePointSeries {
  pattern: string;
  newest: FoundRestorePoint;
  /** Latest first. */
  copies: FoundRestorePoint[];
}

/** Returns the series, starting with the one that has the latest backup. */
export async function groupSeries(
  { at, base, isNamedAlone, copies }: FoundRestorePoints,
  place: BackupLocation,
): Promise<RestorePointSeries[]> {
  const [named, ...inside] = copies;
  if (isNamedAlone && named !== undefined)
    return [await namedAlone(named, base, place), ...groupByName(null, base, inside)];
  return groupByName(base !== at && isPattern(at) ? at.slice(base.length + 1) : null, base, copies);
}

/** @param given the requested pattern, relative to `base` */
function groupByName(given: string | null, base: string, copies: readonly FoundRestorePoint[]): RestorePointSeries[] {
  // An explicit pattern such as backup-*.sql makes backup-17.sql and backup-18.sql one series.
  const keyOf = ({ name }: FoundRestorePoint): string =>
    given !== null && !given.startsWith('*') && !isDated(name) ? '' : seriesPattern(name);
  const groups = joinSuccessors(Map.groupBy(copies, keyOf));
  const samples = [...groups.values()].flatMap(([newest]) => newest?.name ?? []);
  const patternOf = ({ name }: FoundRestorePoint): string => {
    if (given === null)
      return isDated(name) ? `${escapePattern(base)}/${distinctPattern(name, samples)}` : `${base}/${name}`;
    return groups.size === 1 ? `${base}/${given}` : `${base}/${exactPattern(name)}`;
  };
  return [...groups]
    .toSorted(([a], [b]) => Number(b === given) - Number(a === given))
    .flatMap(([, all]) => (all[0] === undefined ? [] : [{ pattern: patternOf(all[0]), newest: all[0], copies: all }]));
}

/** The series contains only this backup, but its pattern also matches future ones. */
async function namedAlone(newest: FoundRestorePoint, base: string, place: BackupLocation): Promise<RestorePointSeries> {
  if (!isDated(newest.name)) return { pattern: newest.at, newest, copies: [newest] };
  const names = (await place.neighbours(newest.at)).map((path) => path.slice(base.length + 1));
  const dated = names.map((name) => ({ name, madeMs: parseTimeInName(name)?.from ?? newest.madeMs }));
  const own = seriesPattern(newest.name);
  const others = splitIntoSeries(dated)
    .filter((series) => !series.some(({ name }) => seriesPattern(name) === own))
    .flatMap(([latest]) => latest?.name ?? []);
  return {
    pattern: `${escapePattern(base)}/${distinctPattern(newest.name, others)}`,
    newest,
    copies: [newest],
  };
}
