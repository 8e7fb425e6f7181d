/** Dates the dumps and archives inside a backup, and finds the latest of each series. */
import { posix } from 'node:path';
import { commonFolder, type RestoredFiles } from '../../backups/core/restored-files.ts';
import { dateBackup, nameWithDate } from '../../backups/names/made-at.ts';
import { BACKUP_WORD } from '../../backups/names/part-names.ts';
import { isDated } from '../../backups/names/series.ts';
import { splitIntoSeries } from '../../backups/names/successors.ts';
import { withoutWrapping } from '../../backups/names/extensions.ts';
import type { BackupTiming } from '../../backups/core/reading.ts';
import type { JoinedItem } from '../restore-points/join-folders.ts';
import type { PartSigns } from './role-of-part.ts';

export interface PartDates {
  /** When it was created, by its name or file time. Unset for a live database, which is as recent as the backup. */
  time?: PartTime | undefined;
  /** The name of the latest part of its series. */
  series: string;
  /** The number of later parts in its series. */
  rank: number;
  /** For a dump, how much older it is than the latest file in the backup. */
  lagMs: number;
}

export type PartTime = Pick<BackupTiming, 'at' | 'atLatest' | 'source' | 'isDay'>;

interface UndatedPart extends JoinedItem, Pick<PartSigns, 'named' | 'sniffed'> {
  name: string;
  mayBeUnused: boolean;
}

/** Archives that do not record file times use 1970 or 1980. */
const EARLIEST_FILE_MS = Date.UTC(1981, 0);
/** Only the parent counts, because tools put live volumes in folders such as `backup/app` or `app-backup`. */
const IN_BACKUP_FOLDER = /(?:^|\/)(?:backup|dump)s?\/[^/]+$/iu;

export function dateParts<Part extends UndatedPart>(
  parts: readonly Part[],
  { list }: Pick<RestoredFiles, 'list'>,
): (Part & PartDates)[] {
  if (parts.length === 0) return [];
  const now = Date.now();
  const newestMs = list.reduce((newest, { mtimeMs }) => (mtimeMs > now ? newest : Math.max(newest, mtimeMs)), 0);
  const common = commonFolder(list);
  const dated = parts.map((part) => {
    const fileMs = part.mtimeMs < EARLIEST_FILE_MS ? now : part.mtimeMs;
    const path = part.name.slice(common.length);
    const time = dateBackup({ name: nameWithDate(`/${path}`, posix.basename(path)), fileMs });
    // Deeper in the tree, an old dump may be a manual one-off.
    const isOfJob = part.named === 'dump' && !part.mayBeUnused && (!path.includes('/') || BACKUP_WORD.test(path));
    const lagMs = isOfJob && part.mtimeMs > 0 ? newestMs - part.mtimeMs : 0;
    return { ...part, madeMs: time.at, time: isLiveDatabase(part, path) ? undefined : time, lagMs };
  });
  const byFileTime = dated.toSorted((a, b) => b.mtimeMs - a.mtimeMs || (a.name < b.name ? 1 : -1));
  const places = new Map(
    splitIntoSeries(byFileTime).flatMap((series) =>
      series.map((part, rank) => [part, { series: series[0]?.name ?? '', rank }] as const),
    ),
  );
  return dated.map((part) => ({ ...part, series: part.name, rank: 0, ...places.get(part) }));
}

/** An old file time of a database that is in use only means that nobody has written to it. */
function isLiveDatabase({ named, sniffed, folder }: UndatedPart, path: string): boolean {
  const name = posix.basename(path);
  const isCopy =
    isDated(path) || BACKUP_WORD.test(name) || IN_BACKUP_FOLDER.test(path) || withoutWrapping(name) !== name;
  return !isCopy && (sniffed === 'database' || named === 'database' || folder?.engine === 'postgres-files');
}

/** @param timing The result of reading the part. A time that it states is better than its name or file time. */
export function timeOfPart({ time }: PartDates, timing: BackupTiming | null): PartTime | undefined {
  return time !== undefined && timing?.source === 'content' ? timing : time;
}
