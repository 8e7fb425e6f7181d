/** Detects signs that a backup newer than the latest one should exist but is missing. */
import { posix } from 'node:path';
import { DAY_MS, pluralize } from '../../../contract/wording.ts';
import { parseTimeInName } from '../../base/files/date-in-name.ts';
import { hasUnfinishedName } from '../../base/files/unfinished.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import type { FoundRestorePoint } from './find-restore-points.ts';
import type { RestorePointSeries } from './group-series.ts';
import { backupName, seriesPattern } from '../../backups/names/series.ts';
import { STALE_DAYS } from '../../../contract/tried-backups.ts';
import { isInLongTermTier } from '../../backups/names/rotation.ts';

type Copies = Omit<RestorePointSeries, 'pattern'>;

/**
 * @param unfinished incomplete files in this series
 * @param others the other series at the requested location
 * @returns warnings as full sentences
 */
export async function warnOfMissingBackups(
  series: Copies,
  unfinished: readonly FoundRestorePoint[],
  others: readonly RestorePointSeries[],
  place: BackupLocation,
): Promise<string[]> {
  return [
    ...warnOfDanglingLink(series, place),
    ...warnOfAbandonedBackup(series, unfinished),
    ...(await warnOfFoldersWithoutBackup(series, place)),
    ...warnOfOlderBackups(series, others),
  ];
}

/** Number of recent backups used to infer the job's interval. */
const INTERVAL_SAMPLE_SIZE = { fewest: 3, most: 10 };

/**
 * Warns if the job has missed three intervals and more than a week has passed.
 * @param copies latest first
 */
export function warnOfStoppedJob(copies: readonly { name: string; made_at: string }[], now: number): string[] {
  // The weekly and monthly backups that a daily job keeps do not show its interval.
  const frequent = copies.filter(({ name }) => !isInLongTermTier(name));
  const times = (frequent.length > 0 ? frequent : copies)
    .slice(0, INTERVAL_SAMPLE_SIZE.most)
    .map(({ made_at }) => Date.parse(made_at));
  const [newest = now] = times;
  const longestGap = Math.max(...times.slice(1).map((time, index) => (times[index] ?? time) - time));
  // Backups that all date from one day were taken manually, or had their timestamps reset by a move.
  const hasRhythm = times.length >= INTERVAL_SAMPLE_SIZE.fewest && newest - (times.at(-1) ?? newest) > DAY_MS;
  const days = Math.floor((now - newest) / DAY_MS);
  if (!hasRhythm || days < STALE_DAYS || now - newest < 3 * longestGap) return [];
  const gap = pluralize(Math.max(1, Math.round(longestGap / DAY_MS)), 'day', 'days');
  return [`No new backup for ${days} days. Earlier backups were at most ${gap} apart. Check the backup job.`];
}

const placeOf = ({ at, name }: FoundRestorePoint): string => at.slice(0, -name.length - 1);
const timeOf = (folder: string): number => parseTimeInName(posix.basename(folder))?.from ?? Number.NaN;

function warnOfDanglingLink({ newest }: Copies, place: BackupLocation): string[] {
  const names = newest.name.split('/').map(seriesPattern);
  const link = place
    .danglingLinks?.(placeOf(newest))
    .find(({ target }) => names.includes(seriesPattern(posix.basename(target))));
  if (link === undefined) return [];
  return [`The link ${toDisplayName(link.name)} points to ${toDisplayName(link.target)}, which does not exist.`];
}

/** File timestamps are compared with the system clock, not the check's clock. */
function warnOfAbandonedBackup({ newest }: Copies, unfinished: readonly FoundRestorePoint[]): string[] {
  const left = unfinished.find(({ mtimeMs }) => mtimeMs > newest.mtimeMs && Date.now() - mtimeMs > DAY_MS);
  if (left === undefined) return [];
  return [
    `The incomplete backup ${toDisplayName(left.name)} has not been modified for over a day. Check the backup job.`,
  ];
}

/** Returns the dated folder of a backup, which is either an ancestor or the backup itself. */
function datedFolderOf(copy: FoundRestorePoint | undefined): string | undefined {
  const folders = copy?.name.split('/').slice(0, copy.folder === undefined ? -1 : undefined) ?? [];
  const index = folders.findIndex((name) => !Number.isNaN(timeOf(name)));
  return copy === undefined || index < 0 ? undefined : [placeOf(copy), ...folders.slice(0, index + 1)].join('/');
}

async function warnOfFoldersWithoutBackup({ copies }: Copies, place: BackupLocation): Promise<string[]> {
  const last = datedFolderOf(copies[0]);
  const before = datedFolderOf(copies[1]);
  if (last === undefined) return [];
  const depth = last.split('/').length;
  const around = (await place.neighbours(last)).map((path) => path.split('/').slice(0, depth).join('/'));
  const nights = [...new Set(around)].filter((night) => seriesPattern(night) === seriesPattern(last));
  // A weekly backup appears in only some of the daily folders.
  if (before !== undefined && nights.some((night) => timeOf(night) > timeOf(before) && timeOf(night) < timeOf(last)))
    return [];
  const later = nights.filter((night) => timeOf(night) > timeOf(last)).toSorted((a, b) => timeOf(b) - timeOf(a));
  // Treat a folder that cannot be listed as empty.
  const inLatest = later[0] === undefined ? [] : await place.list(later[0]).catch(() => []);
  const isBeingWritten = inLatest.some(({ at, mtimeMs }) => hasUnfinishedName(at) && Date.now() - mtimeMs <= DAY_MS);
  const [newest, ...more] = later.slice(isBeingWritten ? 1 : 0);
  if (newest === undefined) return [];
  const folders = `${toDisplayName(posix.basename(newest))}${more.length === 0 ? '' : ` and ${more.length} more`}`;
  return [
    `This backup is missing from the newer ${more.length === 0 ? 'folder' : 'folders'} ${folders}. Check the backup job.`,
  ];
}

function warnOfOlderBackups({ newest }: Copies, others: readonly RestorePointSeries[]): string[] {
  const [oldest] = others
    .map((other) => other.newest)
    // A repository's file timestamps do not reliably reflect its latest snapshot.
    .filter(({ folder }) => folder === undefined)
    .toSorted((a, b) => a.madeMs - b.madeMs);
  const days = Math.floor((newest.madeMs - (oldest?.madeMs ?? newest.madeMs)) / DAY_MS);
  if (oldest === undefined || days < STALE_DAYS) return [];
  return [
    `The latest backup of ${toDisplayName(backupName(oldest.name))} in the same location is ${pluralize(days, 'day', 'days')} older. If both belong to the same system, they are out of sync.`,
  ];
}
