/**
 * Parses backup schedules: `4h`, `every day at 3`, `weekdays`, cron expressions and their shortcuts, and the systemd,
 * Quartz and cloud variants. The result is the longest gap between two backups. Unrecognised schedules are never
 * guessed.
 */
import { Duration, durationSeconds } from '../../../contract/scalars.ts';
import { DAY_S } from '../../../contract/wording.ts';

const WEEKDAYS = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'] as const;
const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'] as const;
const UNITS: readonly (readonly [name: RegExp, seconds: number])[] = [
  [/^(?:m|min|mins|minutes?)$/u, 60],
  [/^(?:h|hrs?|hours?)$/u, 3_600],
  [/^(?:d|days?|nights?|mornings?|evenings?)$/u, DAY_S],
  [/^(?:w|weeks?)$/u, 7 * DAY_S],
  [/^(?:months?)$/u, 31 * DAY_S],
  [/^(?:quarters?)$/u, 92 * DAY_S],
  [/^(?:y|years?)$/u, 366 * DAY_S],
];
const NAMED: Readonly<Record<string, number>> = {
  hourly: 3_600,
  daily: DAY_S,
  nightly: DAY_S,
  midnight: DAY_S,
  weekly: 7 * DAY_S,
  fortnightly: 14 * DAY_S,
  monthly: 31 * DAY_S,
  quarterly: 92 * DAY_S,
  yearly: 366 * DAY_S,
  annually: 366 * DAY_S,
};
const COUNTS: Readonly<Record<string, number>> = {
  other: 2,
  second: 2,
  two: 2,
  third: 3,
  three: 3,
  four: 4,
  six: 6,
  twelve: 12,
};
/** Matches one or more times of day. They do not affect the gap between days. */
const AT = String.raw`(?: ?(?:at|from|,|and|utc|gmt|\d{1,2}(?:[:.h]\d{2}){0,2}(?: ?[ap]\.?m\.?)?(?: o'?clock)?|midnight|noon|night))*`;

/** Continuous and on-demand backups have no schedule, so they can never be late. */
const WITHOUT_TIMES =
  /^(?:continuous(?:ly)?|streaming|real[- ]?time|on (?:demand|change|request)|manual(?:ly)?|ad[- ]?hoc|none|never|once)$/u;

export type ParsedSchedule =
  | { kind: 'every'; seconds: number }
  | { kind: 'without-times' }
  | { kind: 'not-understood' };

export function parseSchedule(text: string): ParsedSchedule {
  const words = text
    .toLowerCase()
    .replace(/[\s\u00a0]+/gu, ' ')
    .replace(/[\u2010-\u2015]/gu, '-')
    .trim()
    .replace(/[.;]$/u, '');
  if (WITHOUT_TIMES.test(words)) return { kind: 'without-times' };
  const seconds = readWords(words) ?? readCron(words) ?? readCalendar(words);
  return seconds === null || !(seconds > 0) ? { kind: 'not-understood' } : { kind: 'every', seconds };
}

function readWords(words: string): number | null {
  const plain = words
    .replace(/^@(?:every )?/u, '')
    .replace(/^rate\((.*)\)$/u, '$1')
    .replace(/^every /u, '')
    .replace(/^(?:a|an|each|once (?:a|an|per|every)) /u, '');
  const duration = Duration.safeParse(plain.replaceAll(' ', ''));
  if (duration.success) return durationSeconds(duration.data);
  const named = new RegExp(`^([a-z]+)(?: on)?(?: ${dayNames()})?${AT}$`, 'u').exec(plain)?.[1];
  if (named !== undefined && Object.hasOwn(NAMED, named)) return NAMED[named] ?? null;
  // The runs are not necessarily evenly spaced: 09:00 and 17:00 is also "twice a day".
  const times =
    /^(?:once|twice|two|three|four|six|\d{1,2})(?: times)? (?:(?:a|an|per|every|each) ([a-z]+)|(daily|weekly|monthly))$/u.exec(
      plain,
    );
  if (times !== null) return times[2] === undefined ? perUnit(times[1], 1) : (NAMED[times[2]] ?? null);
  const every = new RegExp(
    `^(?:(other|second|third|two|three|four|six|twelve|\\d{1,4})(?:nd|rd|th)? ?)?([a-z]+)${AT}$`,
    'u',
  ).exec(plain);
  const spaced = every === null ? null : perUnit(every[2], countOf(every[1]));
  if (spaced !== null) return spaced;
  if (new RegExp(`^(?:at |daily )?\\d{1,2}[:.h]\\d{2}${AT}$`, 'u').test(plain)) return DAY_S;
  return readDayNames(plain);
}

function countOf(word = '1'): number {
  return COUNTS[word] ?? Number(word);
}

function perUnit(unit = '', count: number): number | null {
  const seconds = UNITS.find(([name]) => name.test(unit))?.[1];
  return seconds === undefined || !(count > 0) ? null : seconds * count;
}

function dayNames(): string {
  return '(?:sun|mon|tue|wed|thu|fri|sat)[a-z]*';
}

/** Parses `weekdays at 2`, `mon-fri 02:00`, `Monday, Thursday` and systemd's `Mon..Fri *-*-* 02:00`. */
function readDayNames(text: string): number | null {
  const found = new RegExp(
    `^(weekdays?|working days?|workdays?|weekends?|${dayNames()}(?: ?(?:-|\\.\\.|,|&| to | and | through )+ ?${dayNames()})*)(?: \\*-\\*-\\*)?${AT}$`,
    'u',
  ).exec(text)?.[1];
  if (found === undefined) return null;
  if (/^w/u.test(found) && !found.startsWith('wed'))
    return widestGap(found.startsWith('weekend') ? [6, 0] : [1, 2, 3, 4, 5], 7) * DAY_S;
  const range = new RegExp(`^(${dayNames()}) ?(?:-|\\.\\.|to|through) ?(${dayNames()})$`, 'u').exec(found);
  const names = found.match(new RegExp(dayNames(), 'gu')) ?? [];
  const numbers = names.map((name) => WEEKDAYS.findIndex((day) => name.startsWith(day)));
  if (names.some((name) => !/^(?:sun|mon|tues?|wed(?:nes)?|thu(?:rs?)?|fri|sat(?:ur)?)(?:days?)?$/u.test(name)))
    return null;
  return widestGap(range === null ? numbers : cycleOf(numbers[0] ?? 0, numbers[1] ?? 0, 7), 7) * DAY_S;
}

/** Parses systemd calendar expressions such as `*-*-* 02:00:00` and `*-*-01`. */
function readCalendar(text: string): number | null {
  const [, month = '', day = ''] = /^\*-(\*|\d{1,2})-(\*|\d{1,2})(?: [\d:*/,]+)?$/u.exec(text) ?? [];
  if (month === '') return null;
  return month !== '*' ? 366 * DAY_S : day === '*' ? DAY_S : 31 * DAY_S;
}

/** Parses a cron expression: five fields, six with leading seconds, or the cloud form with a trailing year. */
function readCron(text: string): number | null {
  const cloud = /^cron\((.*)\)$/u.exec(text)?.[1];
  const fields = (cloud ?? text).split(' ');
  const isField = (field: string): boolean => /^[\d*?,/a-z#-]+$/u.test(field) && !/^[a-z]{4,}/u.test(field);
  const count = fields.findIndex((field) => !isField(field));
  const own = count < 0 ? fields : fields.slice(0, count);
  // The five fields may be followed by the command, and in /etc/crontab by the user before that.
  if (own.length < 5 || (count >= 0 && count !== 5)) return null;
  if (own.length === 5) return cronGap(own);
  if (own.length > 7) return null;
  const isYearLast = cloud !== undefined || own[2] === '?' || own[4] === '?';
  return cronGap(isYearLast ? own.slice(0, 5) : own.slice(1, 6));
}

interface Times {
  minutes: number[];
  hours: number[];
  matches(date: Date): boolean;
}

function cronGap([minute = '', hour = '', day = '', month = '', weekday = '']: readonly string[]): number | null {
  const minutes = valuesOf(minute, 0, 59);
  const hours = valuesOf(hour, 0, 23);
  const days = valuesOf(day, 1, 31);
  const months = valuesOf(month, 1, 12, MONTHS);
  const weekdays = valuesOf(weekday, 0, 7, WEEKDAYS);
  if (minutes === null || hours === null || days === null || months === null || weekdays === null) return null;
  const isAnyDay = /^[*?]/u.test(day);
  const isAnyWeekday = /^[*?]/u.test(weekday);
  return longestGap({
    minutes,
    hours,
    matches(date) {
      const fitsDay = days.includes(date.getUTCDate());
      const fitsWeekday = weekdays.some((value) => value % 7 === date.getUTCDay());
      // If both day of month and day of week are set, cron runs when either one matches.
      return (
        months.includes(date.getUTCMonth() + 1) &&
        (isAnyDay || isAnyWeekday ? fitsDay && fitsWeekday : fitsDay || fitsWeekday)
      );
    },
  });
}

/** Expands a cron field to its values. Returns null if the syntax is not recognised. */
function valuesOf(field: string, least: number, most: number, names: readonly string[] = []): number[] | null {
  const found: number[] = [];
  for (const part of field.split(',')) {
    const [, from = '', to, step] =
      /^(\*|\?|\d{1,2}|[a-z]{3})(?:-(\d{1,2}|[a-z]{3}))?(?:\/(\d{1,2}))?$/u.exec(part) ?? [];
    const numberOf = (text: string): number =>
      /^\d/u.test(text) ? Number(text) : names.includes(text) ? names.indexOf(text) + least : Number.NaN;
    const isAny = from === '*' || from === '?';
    const start = isAny ? least : numberOf(from);
    const end = isAny ? most : to === undefined ? (step === undefined ? start : most) : numberOf(to);
    const by = Number(step ?? 1);
    if (!(start >= least && end <= most && start <= end && by > 0)) return null;
    for (let value = start; value <= end; value += by) found.push(value);
  }
  return [...new Set(found)].toSorted((a, b) => a - b);
}

/** Scans five years so that a leap day is included. */
function longestGap({ minutes, hours, matches }: Times): number | null {
  const within = hours.flatMap((hour) => minutes.map((minute) => hour * 3_600 + minute * 60));
  const first = within[0] ?? 0;
  const last = within.at(-1) ?? 0;
  let longest = Math.max(0, ...within.map((at, index) => at - (within[index - 1] ?? at)));
  let before: number | null = null;
  const start = Date.UTC(2024, 0, 1);
  for (let day = 0; day < 5 * 366; day += 1) {
    if (!matches(new Date(start + day * DAY_S * 1000))) continue;
    if (before !== null) longest = Math.max(longest, (day - before) * DAY_S + first - last);
    before = day;
  }
  return longest === 0 ? null : longest;
}

function cycleOf(from: number, to: number, length: number): number[] {
  return Array.from({ length: ((to - from + length) % length) + 1 }, (_, index) => (from + index) % length);
}

function widestGap(values: readonly number[], cycle: number): number {
  const sorted = [...new Set(values)].toSorted((a, b) => a - b);
  return Math.max(
    ...sorted.map((value, index) => ((sorted[(index + 1) % sorted.length] ?? 0) - value + cycle) % cycle || cycle),
  );
}
