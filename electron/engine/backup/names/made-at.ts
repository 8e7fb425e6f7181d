/** The one rule that dates a backup: by its own content, else by its name, else by its file's time, which copying may reset. */
import { parseTimeInName } from '../../base/files/date-in-name.ts';
import { HOUR_MS } from '../../../contract/wording.ts';

/** As `dated_by` in the evidence says it. */
export const BY_FILE_TIME = "its file's time";

/** What a backup states of its own time. */
export interface StatedBackupTime {
  at: number; // milliseconds since 1970
  /** Who says so, after "according to": "its last line". */
  by: string;
  /** It came without a time zone, and `at` was read in this laptop's. */
  local?: boolean;
}

export interface BackupTime {
  at: number;
  /** The latest instant that is possible as well, where a time zone is missing; else the same as `at`. */
  atLatest: number;
  by: string;
  source: 'content' | 'name' | 'file';
  /** Whether somebody who looks at the file's time would be mistaken. */
  isOtherThanFile: boolean;
}

/** From the end of a dump to the last write of its file, and back for coarse times. */
const SLACK_MS = 120_000;
/** Clocks on Earth are at most so far behind UTC, and so far ahead of it. */
const [BEHIND_MS, AHEAD_MS] = [12 * HOUR_MS, 14 * HOUR_MS];
/** A backup that began late in the day may have ended on the next. */
const NIGHT_MS = 6 * HOUR_MS;

/**
 * The date can be in the name of a folder below the series, or in folders around it whose names are only a date. Other folders
 * around it do not count: `release-2019-01-01/db.sql` may be overwritten every night.
 * @param at its whole path @param name its path below the folder of its series
 */
export function nameWithDate(at: string, name: string): string {
  const own = name.replaceAll('/', '-');
  const around = /(?<=\/)(?:[\d\-_.T:]+\/)+(?=[^/]+$)/u.exec(at)?.[0] ?? '';
  return parseTimeInName(own) === null ? `${around.replaceAll('/', '-')}${at.slice(at.lastIndexOf('/') + 1)}` : own;
}

/** @param fileMs when the file was last written, or stored */
export function dateBackup(about: { name: string; fileMs: number; stated?: StatedBackupTime | undefined }): BackupTime {
  const made = decide(about);
  return { ...made, isOtherThanFile: Math.abs(about.fileMs - made.at) > HOUR_MS };
}

type Decision = Omit<BackupTime, 'isOtherThanFile'>;

function decide({ name, fileMs, stated }: Parameters<typeof dateBackup>[0]): Decision {
  if (stated !== undefined && !Number.isNaN(stated.at)) return byContent(stated, fileMs);
  return byName(name, fileMs) ?? { at: fileMs, atLatest: fileMs, by: BY_FILE_TIME, source: 'file' };
}

/**
 * Without a time zone, the same words mean up to half a day earlier or later than here. The file was last written when the backup
 * ended, or when it was copied: an end before the stated time shows another zone, a later one may be either.
 */
function byContent({ at, by, local }: StatedBackupTime, fileMs: number): Decision {
  const said = { at, by, source: 'content' } as const;
  const { earliest, latest } = inAnyZone(at);
  if (local !== true || Math.abs(fileMs - at) <= SLACK_MS || fileMs < earliest) return { ...said, atLatest: at };
  if (fileMs >= at) return { ...said, atLatest: Math.max(at, Math.min(fileMs, latest)) };
  return {
    at: fileMs,
    atLatest: fileMs,
    by: `${BY_FILE_TIME} (it states a later time, without a time zone)`,
    source: 'file',
  };
}

/** @param at what the words mean in this laptop's time zone */
function inAnyZone(at: number): { earliest: number; latest: number } {
  const inUtc = at - new Date(at).getTimezoneOffset() * 60_000;
  return { earliest: inUtc - AHEAD_MS, latest: inUtc + BEHIND_MS };
}

/** Nothing is younger than its file, so that a later time in the name means something else, or another time zone. */
function byName(name: string, fileMs: number): Decision | null {
  const named = parseTimeInName(name);
  if (named === null || named.from > fileMs + SLACK_MS) return null;
  const said = { by: 'its name', source: 'name' } as const;
  const isDay = named.until > named.from;
  // It stays within its day, so that a copy of it never passes the backup of the next.
  if (isDay && fileMs <= named.until + NIGHT_MS)
    return { ...said, at: Math.min(fileMs, named.until), atLatest: fileMs, by: `${said.by} and ${BY_FILE_TIME}` };
  const latest = named.local ? Math.min(fileMs, inAnyZone(named.until).latest) : named.until;
  return { at: named.from, atLatest: Math.max(named.from, latest), ...said };
}
