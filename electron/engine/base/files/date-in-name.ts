/** Parses the timestamp in a backup's file name, in the formats that backup scripts commonly use. */
import { DAY_MS } from '../../../contract/wording.ts';

export interface TimeInName {
  /** Unix time in milliseconds. The local time zone is assumed if the name has none. */
  from: number;
  /** Latest time that the name can refer to. For a date without a time, this is the end of the day. */
  until: number;
  /** True if the name has no time zone. */
  local: boolean;
}

const YEAR = String.raw`(?<year>(?:19|20)\d\d)`;
const MONTH = String.raw`(?<month>0[1-9]|1[0-2])`;
const DAY = String.raw`(?<day>0[1-9]|[12]\d|3[01])`;
/** Matches 03-00, 0300, 03.00.59 or 03h00, after a `T`, a space, a dash or "at". */
const TIME = String.raw`(?:(?:[T_. -]|at)*(?<hour>[01]\d|2[0-3])(?<gap>[-_:.h]?)(?<minute>[0-5]\d)(?:\k<gap>(?<second>[0-5]\d))?(?:[.,]\d{3,9})?(?<zone>Z|[+-][01]\d:?[0-5]\d)?(?!\d))?`;
/** A day above 12, which cannot be mistaken for a month. */
const LATE_DAY = String.raw`(?<day>1[3-9]|2\d|3[01])`;
const datePattern = (first: string, mark: string, second: string, third: string): RegExp =>
  new RegExp(String.raw`(?<!\d)${first}(?<mark>${mark})${second}\k<mark>${third}(?:${TIME}|(?!\d))(?!\d)`, 'giu');
/** 05-04-2026 is deliberately not matched, because it could be 5 April or 4 May. */
const DATE_PATTERNS = [
  datePattern(YEAR, '[-_.]?', MONTH, DAY),
  datePattern(DAY, String.raw`\.`, MONTH, YEAR),
  datePattern(LATE_DAY, '[-_]', MONTH, YEAR),
  datePattern(MONTH, '[-_]', LATE_DAY, YEAR),
];
/** Unix time in seconds (2001 to 2033), which GitLab uses as a file name prefix. */
const SECONDS = /(?<!\d)(1\d{9})(?!\d)/u;

/** Returns the latest timestamp in the name (which may contain a range), or null if there is none. */
export function parseTimeInName(name: string): TimeInName | null {
  const seconds = SECONDS.exec(name)?.[1];
  if (seconds !== undefined) return { from: Number(seconds) * 1000, until: Number(seconds) * 1000, local: false };
  let latest: TimeInName | null = null;
  // Avoid matchAll, which would clone each regular expression for each of 10,000 names.
  for (const spelling of DATE_PATTERNS)
    for (let match = spelling.exec(name); match !== null; match = spelling.exec(name)) {
      const time = timeOf(match.groups ?? {});
      if (time !== null && (latest === null || time.from > latest.from)) latest = time;
    }
  return latest;
}

function timeOf(groups: Readonly<Record<string, string | undefined>>): TimeInName | null {
  const part = (name: string): number => Number(groups[name] ?? 0);
  const { zone, hour } = groups;
  const date = new Date(part('year'), part('month') - 1, part('day'), part('hour'), part('minute'), part('second'));
  if (date.getDate() !== part('day')) return null; // An invalid date, such as 31 April.
  if (hour === undefined) return { from: date.getTime(), until: date.getTime() + DAY_MS - 1, local: true };
  if (zone === undefined) return { from: date.getTime(), until: date.getTime(), local: true };
  const at =
    Date.UTC(part('year'), part('month') - 1, part('day'), part('hour'), part('minute'), part('second')) -
    minutesAhead(zone) * 60_000;
  return { from: at, until: at, local: false };
}

function minutesAhead(zone: string): number {
  if (/^z$/iu.test(zone)) return 0;
  const digits = zone.replace(/\D/gu, '');
  return (zone.startsWith('-') ? -1 : 1) * (Number(digits.slice(0, 2)) * 60 + Number(digits.slice(2)));
}
