/**
 * Determines a backup's creation time from its content, then its name, and finally its modification time, which copying
 * can reset.
 */
import { parseTimeInName } from '../../base/files/date-in-name.ts';
import type { DatedRestorePoint } from '../../../contract/restore-test.ts';
import { HOUR_MS } from '../../../contract/wording.ts';

/** Value of `dated_by` in the evidence. */
export const BY_FILE_TIME = "its file's time";

/** A creation time recorded in the backup itself. */
export interface StatedBackupTime {
  at: number; // Epoch milliseconds.
  /** Source of the time, phrased to follow "according to", such as "its last line". */
  by: string;
  /** True if the time had no time zone, so `at` was parsed as local time. */
  local?: boolean;
}

export interface BackupTime {
  at: number;
  /** Latest possible time if the time zone is unknown. Otherwise equal to `at`. */
  atLatest: number;
  by: string;
  source: 'content' | 'name' | 'file';
  /** True if the name has a date, but no time of day. */
  isDay?: boolean;
  /** True if the file's modification time is misleading. */
  isOtherThanFile: boolean;
}

/**
 * Tolerance between the end of a dump and the last write to its file. It applies in both directions, to allow for
 * coarse timestamps.
 */
const SLACK_MS = 120_000;
/** Largest UTC offsets in either direction. */
const BEHIND_MS = 12 * HOUR_MS;
const AHEAD_MS = 14 * HOUR_MS;
/** A backup that started late in the day may have finished the next day. */
const NIGHTLY_RUN_MS = 6 * HOUR_MS;

/**
 * The date can come from a folder within the series, or from parent folders whose names are only a date. Other parent
 * folders are ignored, because `release-2019-01-01/db.sql` may be overwritten every night.
 * @param at full path
 * @param name path relative to the series folder
 */
export function nameWithDate(at: string, name: string): string {
  const own = name.replaceAll('/', '-');
  const around = /(?<=\/)(?:[\d\-_.T:]+\/)+(?=[^/]+$)/u.exec(at)?.[0] ?? '';
  return parseTimeInName(own) === null ? `${around.replaceAll('/', '-')}${at.slice(at.lastIndexOf('/') + 1)}` : own;
}

/** @param fileMs modification or upload time of the file */
export function dateBackup(about: { name: string; fileMs: number; stated?: StatedBackupTime | undefined }): BackupTime {
  const made = decide(about);
  return { ...made, isOtherThanFile: Math.abs(about.fileMs - made.at) > HOUR_MS };
}

/**
 * A backup that was read may state a later time than the latest one of its series is listed under. A recovery would
 * still use the latest, so the time in the listing is kept as well.
 * @param copies The series, latest first.
 */
export function keepListedTime(
  [latest]: readonly DatedRestorePoint[],
  copy: DatedRestorePoint,
  madeAt: string | undefined,
): { listed_at?: string } {
  if (latest === undefined || latest.name === copy.name || madeAt === undefined) return {};
  return Date.parse(madeAt) > Date.parse(latest.made_at) ? { listed_at: copy.made_at } : {};
}

type Decision = Omit<BackupTime, 'isOtherThanFile'>;

function decide({ name, fileMs, stated }: Parameters<typeof dateBackup>[0]): Decision {
  if (stated !== undefined && !Number.isNaN(stated.at)) return byContent(stated, fileMs);
  return byName(name, fileMs) ?? { at: fileMs, atLatest: fileMs, by: BY_FILE_TIME, source: 'file' };
}

/**
 * Without a time zone, the stated time can be off by about half a day in either direction. The file was last modified
 * when the backup finished or when it was copied. A modification time before the stated time therefore implies another
 * zone, while a later one is ambiguous.
 */
function byContent({ at, by, local }: StatedBackupTime, fileMs: number): Decision {
  const said = { at, by, source: 'content' } as const;
  const { earliest, latest } = inAnyZone(at);
  if (local !== true || Math.abs(fileMs - at) <= SLACK_MS || fileMs < earliest) return { ...said, atLatest: at };
  if (fileMs >= at) return { ...said, atLatest: Math.max(at, Math.min(fileMs, latest)) };
  return {
    at: fileMs,
    atLatest: fileMs,
    by: `${BY_FILE_TIME} (the backup states a later time, without a time zone)`,
    source: 'file',
  };
}

/** @param at the time, parsed in this laptop's time zone */
function inAnyZone(at: number): { earliest: number; latest: number } {
  const inUtc = at - new Date(at).getTimezoneOffset() * 60_000;
  return { earliest: inUtc - AHEAD_MS, latest: inUtc + BEHIND_MS };
}

/**
 * A backup cannot be newer than its file, so a later time in the name is either not a creation time or in another time
 * zone.
 */
function byName(name: string, fileMs: number): Decision | null {
  const named = parseTimeInName(name);
  if (named === null || named.from > fileMs + SLACK_MS) return null;
  const isDay = named.until > named.from;
  const said = { by: 'its name', source: 'name', ...(isDay && { isDay }) } as const;
  // Clamp to the named day, so that a copied backup never sorts after the next day's backup.
  if (isDay && fileMs <= named.until + NIGHTLY_RUN_MS)
    return { ...said, at: Math.min(fileMs, named.until), atLatest: fileMs, by: `${said.by} and ${BY_FILE_TIME}` };
  const latest = named.local ? Math.min(fileMs, inAnyZone(named.until).latest) : named.until;
  return { at: named.from, atLatest: Math.max(named.from, latest), ...said };
}
