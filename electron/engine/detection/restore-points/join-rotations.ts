/** Merges the series in rotation folders, such as last/, daily/ and weekly/, into the most frequently written one. */
import { posix } from 'node:path';
import { DAY_MS } from '../../../contract/wording.ts';
import { parseTimeInName } from '../../base/files/date-in-name.ts';
import { rotationOf, tierOf } from '../../backups/names/rotation.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import { isSameBackup } from './duplicates.ts';
import type { FoundRestorePoint } from './find-restore-points.ts';
import type { RestorePointSeries } from './group-series.ts';
import { repositoryOf } from '../formats/registry.ts';
import { isDated } from '../../backups/names/series.ts';

/** A folder with a later backup of its own remains a separate series, so that this backup is tested too. */
export function joinRotations(
  all: readonly RestorePointSeries[],
  place: BackupLocation,
): { series: RestorePointSeries[]; duplicates: FoundRestorePoint[] } {
  const joined = new Map(all.map((series) => [series, series.copies]));
  const duplicates: FoundRestorePoint[] = [];
  const tier = ({ newest }: RestorePointSeries): number => tierOf(newest.name) ?? -1;
  const rotated = all
    .filter((series) => tier(series) >= 0 && !isRepository(series))
    .toSorted((a, b) => tier(a) - tier(b));
  for (const tiers of Map.groupBy(rotated, jobOf).values())
    for (const series of tiers) {
      const lead = tiers.find((one) => joined.has(one) && tier(one) < tier(series) && isCurrent(one, series, place));
      if (lead === undefined) continue;
      const known = joined.get(lead) ?? [];
      const repeated = series.copies.filter((copy) => known.some((one) => isRepeated(copy, one, place)));
      const older = [...known.slice(1), ...series.copies.filter((copy) => !repeated.includes(copy))];
      joined.set(lead, [lead.newest, ...older.toSorted((a, b) => b.madeMs - a.madeMs)]);
      joined.delete(series);
      duplicates.push(...repeated);
    }
  return { series: [...joined].map(([series, copies]) => ({ ...series, copies })), duplicates };
}

/** A file that is overwritten each time must not take the place of a dated series. */
const jobOf = ({ pattern, newest }: RestorePointSeries): string => `${isDated(newest.name)} ${rotationOf(pattern)}`;

/** The file times of a repository do not show when its latest snapshot was taken. */
const isRepository = ({ newest }: RestorePointSeries): boolean => repositoryOf(newest.folder?.engine) !== null;

const hasDay = ({ name }: FoundRestorePoint): boolean => parseTimeInName(posix.basename(name)) !== null;

/** An idle database gives the same dump every day, and each of those is a restore point. */
function isRepeated(copy: FoundRestorePoint, original: FoundRestorePoint, place: BackupLocation): boolean {
  if (copy.size !== original.size) return false;
  const isNear = Math.abs(copy.madeMs - original.madeMs) < DAY_MS || (place.isLocal && !hasDay(copy));
  return isNear && isSameBackup(copy, original, place);
}

/** Returns true if `other` has no later backup than `lead`. */
function isCurrent({ newest }: RestorePointSeries, other: RestorePointSeries, place: BackupLocation): boolean {
  const same = other.copies.filter((copy) => isRepeated(copy, newest, place));
  // A name with only a week or month is dated by its file time, which copying resets. The order of the names remains.
  const isEarlier = (copy: FoundRestorePoint): boolean =>
    copy.madeMs <= newest.madeMs || (!hasDay(copy) && same.some(({ name }) => copy.name < name));
  return other.copies.every((copy) => same.includes(copy) || isEarlier(copy));
}
