/**
 * The parser for all dates and times that users type, which also reads them as Blackstart prints them. Ambiguous input
 * is rejected with each interpretation, because the wrong time would restore the wrong data.
 */

import { z } from 'zod';
import { formatOnBothClocks, laptopZone } from './laptop-time.ts';
import { DAY_PATTERN, durationSeconds, Timestamp } from './scalars.ts';
import { parseTypedDuration } from './typed-duration.ts';
import { iso } from './wording.ts';
import { EngineError } from './errors.ts';

export type TypedTime = { at: number } | { problem: string };

/** Example formats for error hints. They are valid in every time zone. */
export const TIME_EXAMPLES = 'Use a format such as "2026-04-25 14:30 UTC", "2026-04-25 16:30 +02:00" or "10 min ago".';
export const DAY_EXAMPLE = 'Use a format such as 2026-04-25.';

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'] as const;
const MONTH =
  '(jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sept?(?:ember)?|oct(?:ober)?|nov(?:ember)?|dec(?:ember)?)';
const WEEKDAY =
  /\b(?:mon|tues?|wed(?:nes)?|thu(?:rs)?|fri|sat(?:ur)?|sun)(?:day)?\b[.,]?|^\s*(?:(?:mon|diens|donners|frei|sams|sonn)tag|mittwoch|(?:mo|di|mi|do|fr|sa|so)(?=[.,]))[.,]* /giu;
const RELATIVE_DAYS = new Map(Object.entries({ yesterday: -1, today: 0, tomorrow: 1 }));
/** German month names whose prefix differs from the English one. */
const GERMAN_MONTHS: readonly (readonly [german: RegExp, english: string])[] = [
  [/\b(?:januar|jänner)\b/gu, 'jan'],
  [/\bfebruar\b/gu, 'feb'],
  [/\b(?:märz|maerz|mär|mrz)(?![a-zä])/gu, 'mar'],
  [/\bmai\b/gu, 'may'],
  [/\bjuni\b/gu, 'jun'],
  [/\bjuli\b/gu, 'jul'],
  [/\b(?:oktober|okt)\b/gu, 'oct'],
  [/\b(?:dezember|dez)\b/gu, 'dec'],
];
/** Placeholder for the extracted time of day. It marks where to look for a time zone. */
const CLOCK = '\u0001';

interface Day {
  year: number | null; // null if not specified
  month: number; // 1-based
  day: number;
}

/**
 * A time without a zone is in `shownZone`. Without that, it is only accepted if the laptop's clock shows UTC.
 * @param now the reference for relative input, such as "today", "10 min ago" or a time without a date; null disallows
 * relative input
 * @param shownZone the zone that the field or prompt names, or that a file format defines
 */
export function parseTypedTime(text: string, now: number | null, shownZone?: string): TypedTime {
  const at = readUnixTime(text) ?? readAgo(text, now);
  if (at !== null) return { at };
  const [clock, rest] = takeClock(normaliseInput(text));
  const [ownZone, dayText] = takeZone(rest);
  // "Yesterday" lacks a time of day, and "Friday 14:30" a date.
  const isVague = clock === null ? /^[a-z]*$/u.test(dayText) : dayText === '' && text.search(WEEKDAY) >= 0;
  if (clock === 'none' || ownZone === 'none' || isVague) return unknown(text);
  const zone = ownZone ?? shownZone;
  const wall = readWallTime(dayText, clock, now, zone ?? laptopZone());
  if (Array.isArray(wall)) return { problem: couldBe(dayText, wall) };
  if (wall === null) return unknown(text);
  const instants = listInstants(wall, zone ?? laptopZone());
  const [only, repeated] = instants;
  if (only !== undefined && repeated === undefined && (zone !== undefined || only.offsetNanoseconds === 0))
    return { at: only.epochMilliseconds };
  const spellings = instants.map((one) => spell(wall, one.offset));
  const said = `"${text.trim()}"`;
  if (zone === undefined) {
    const local = only === undefined ? '' : `${spellings.join(' or ')} for this laptop's clock, or `;
    return { problem: `${said} has no time zone: write ${local}${spell(wall, 'UTC')}` };
  }
  return only === undefined
    ? { problem: `${said} does not exist in ${zone}, because the clocks were set forward` }
    : { problem: `${said} occurs twice in ${zone}, because the clocks were set back: write ${spellings.join(' or ')}` };
}

/** Like `parseTypedTime`, for something that has happened. People round to the minute, so that much is tolerated. */
export function parsePastTime(text: string, now: number, shownZone?: string): TypedTime {
  const read = parseTypedTime(text, now, shownZone);
  if ('problem' in read || read.at < now + 60_000) return read;
  return {
    problem: `${formatOnBothClocks(read.at)} is in the future: check its date, its zone and the laptop's clock`,
  };
}

const spell = (wall: Temporal.PlainDateTime, zone: string): string =>
  `"${wall.toString().replace('T', ' ').replace(/:00$/u, '')} ${zone}"`;

/** A change of daylight saving time skips some times and repeats others, so there are up to two. */
function listInstants(wall: Temporal.PlainDateTime, zone: string): Temporal.ZonedDateTime[] {
  const earlier = wall.toZonedDateTime(zone, { disambiguation: 'earlier' });
  const later = wall.toZonedDateTime(zone, { disambiguation: 'later' });
  if (earlier.equals(later)) return [earlier];
  return wall.equals(earlier.toPlainDateTime()) ? [earlier, later] : [];
}

const clockIn = (zone: string, now: number): Temporal.PlainDateTime =>
  Temporal.Instant.fromEpochMilliseconds(now).toZonedDateTimeISO(zone).toPlainDateTime();

/** Returns both interpretations of an ambiguous date, or null for an invalid one. */
function readWallTime(
  dayText: string,
  clock: Temporal.PlainTime | null,
  now: number | null,
  zone: string,
): Temporal.PlainDateTime | string[] | null {
  const current = now === null ? null : clockIn(zone, now);
  if (dayText === '' && clock !== null && current !== null) {
    const today = current.withPlainTime(clock);
    // A time that is a few hours ahead is more likely a mistake, or in another zone, than yesterday's.
    return current.until(today).total('hours') > 12 ? today.subtract({ days: 1 }) : today;
  }
  const date = readDate(dayText, current?.toPlainDate() ?? null, 'past');
  return date === null || Array.isArray(date) ? date : date.toPlainDateTime(clock ?? undefined);
}

/** `days` contains both interpretations of an ambiguous date such as 01/02/2026. */
export type TypedDayRead = { day: string } | { problem: string; days?: readonly string[] };

/**
 * Parses a date or a full timestamp to the form `2026-04-25`. A date without a year is its next occurrence, because
 * most typed dates are due dates.
 */
export function parseTypedDay(text: string, now: number | null): TypedDayRead {
  const plain = normaliseInput(text);
  const [clock, withoutClock] = takeClock(plain);
  const dayText = clock === null ? plain : takeZone(withoutClock)[1];
  const today = now === null ? null : clockIn('UTC', now).toPlainDate();
  const date = clock === 'none' ? null : readDate(dayText, today, 'future');
  if (Array.isArray(date)) return { problem: couldBe(text.trim(), date), days: date };
  return date === null ? { problem: `"${text.trim()}" is not a valid date` } : { day: date.toString() };
}

function couldBe(text: string, days: readonly string[]): string {
  return `"${text}" is ambiguous: it could be ${days.join(' or ')}`;
}

/** A date in an answers file or contacts file, normalised to the form `2026-04-25`. */
export const TypedDay = z
  .string()
  .overwrite((text) => {
    const read = parseTypedDay(text, null);
    return 'day' in read ? read.day : text;
  })
  .regex(DAY_PATTERN, {
    error: ({ input }) => {
      const read = parseTypedDay(String(input), null);
      return 'days' in read ? read.problem : 'expected a date such as 2026-04-25';
    },
  })
  .refine((text) => 'day' in parseTypedDay(text, null), 'this date does not exist');

/** A timestamp, normalised to the form `2026-04-25T14:30:00Z`. Input that is already in this format is unchanged. */
export const TypedTimestamp = z
  .string()
  .overwrite((text) => {
    const read = Timestamp.safeParse(text).success ? null : parseTypedTime(text, null);
    return read !== null && 'at' in read ? iso(read.at).replace('.000Z', 'Z') : text;
  })
  .superRefine((text, context) => {
    const read = parseTypedTime(text, null);
    if ('problem' in read) context.addIssue(`expected a time such as 2026-04-25 14:30 UTC, but ${read.problem}`);
  });

function unknown(text: string): TypedTime {
  const zone = /\b(?!utc|gmt)([a-z]{2,4}t)\b/iu.exec(text)?.[1];
  return {
    problem: `"${text.trim()}" is not a valid time${zone === undefined || !/\d:\d/u.test(text) ? '' : `: replace the time zone ${zone} with a UTC offset, such as +02:00`}`,
  };
}

/**
 * Lowercases the text and normalises spaces and dashes. Removes weekday names, filler words, and a remark in brackets
 * after a zone. Other brackets may hold the zone.
 */
function normaliseInput(text: string): string {
  return GERMAN_MONTHS.reduce((words, [german, english]) => words.replace(german, english), text.toLowerCase())
    .replace(/\s+/gu, ' ')
    .trim()
    .replace(/[\u2010-\u2015\u2212]/gu, '-')
    .replace(/(?<=utc|gmt|\dz|(?::\d\d|utc|gmt) ?[+-][\d:]+) ?\([^()]*\)$/u, '')
    .replace(/(\d)t(\d)/gu, '$1 $2')
    .replace(
      /^(\d{8}) ?(\d{2})(\d{2})(\d{2})?(?!\d)/u,
      (_, day: string, hour: string, minute: string, second = '00') => `${day} ${hour}:${minute}:${String(second)}`,
    )
    .replace(WEEKDAY, ' ')
    .replace(/\b(?:at|on)\b|[,()]/gu, ' ')
    .replace(/ +/gu, ' ')
    .trim();
}

/** Parses Unix time in seconds or milliseconds, which has 9, 10 or 13 digits for times since 1973. */
function readUnixTime(text: string): number | null {
  if (/^\s*\d{13}\s*$/u.test(text)) return Number(text);
  return /^\s*\d{9,10}(?:\.\d+)?\s*$/u.test(text) ? Math.round(Number(text) * 1000) : null;
}

/** Parses `10 min ago`, `1h30m ago` or `now`. */
function readAgo(text: string, now: number | null): number | null {
  if (text.trim().toLowerCase() === 'now') return now;
  const duration = parseTypedDuration(/^(.*)ago$/iu.exec(text.trim())?.[1] ?? '');
  if (duration === null || now === null) return null;
  const at = now - durationSeconds(duration) * 1000;
  return at < 0 ? null : at;
}

/** Temporal throws for a value that is out of range. */
function ifValid<T>(create: () => T): T | null {
  try {
    return create();
  } catch (thrown) {
    if (thrown instanceof RangeError) return null;
    throw thrown;
  }
}

/** Returns the time of day and the remaining text. The time is null if absent and `none` if invalid. */
function takeClock(text: string): [clock: Temporal.PlainTime | null | 'none', rest: string] {
  const found =
    /(?<![\d:+.-])(\d{1,2})[:h](\d{2})(?::(\d{2}(?:\.\d{1,9})?))?(?: ?([ap])\.?m\b\.?)?(?: ?h\b)?/u.exec(text) ??
    /(?<![\d:+.-])(\d{1,2})()() ?([ap])\.?m\b\.?/u.exec(text);
  if (found === null) return [null, text];
  const [whole, typedHour, minute, second, half] = found;
  const rest = `${text.slice(0, found.index)}${CLOCK}${text.slice(found.index + whole.length)}`;
  const hours = Number(typedHour);
  if (half !== undefined && (hours < 1 || hours > 12)) return ['none', rest];
  const hour = String(half === undefined ? hours : (hours % 12) + (half === 'p' ? 12 : 0)).padStart(2, '0');
  return [ifValid(() => Temporal.PlainTime.from(`${hour}:${minute || '00'}:${second || '00'}`)) ?? 'none', rest];
}

/** Returns the time zone as Temporal names it, and the remaining text. The zone is null if absent and `none` if invalid. */
function takeZone(text: string): [zone: string | null, rest: string] {
  const [whole = CLOCK, name, utc, sign, hours = '', minutes = '00'] =
    /\u0001 ?(?:([a-z]+\/[\w/+-]+)|(z\b|utc|gmt)? ?(?:([+-])(\d{1,2})(?::?(\d{2}))?(?![\d-]))?)/u.exec(text) ?? [];
  const rest = text.replace(whole, ' ').replace(/ +/gu, ' ').trim();
  const offset = sign === undefined ? undefined : `${sign}${hours.padStart(2, '0')}:${minutes}`;
  const zone = name ?? offset;
  if (zone === undefined) {
    const dayText = rest.replace(/(?: |(?<=\d))(?:utc|gmt|z)$/u, '');
    return [utc === undefined && dayText === rest ? null : 'UTC', dayText];
  }
  const known = Number(hours) > 14 ? null : ifValid(() => new Temporal.ZonedDateTime(0n, zone).timeZoneId);
  return [known ?? 'none', rest];
}

/**
 * Returns both interpretations of an ambiguous date, or null for an invalid one. A date without a year is its previous
 * or next occurrence, depending on `towards`.
 */
function readDate(
  text: string,
  today: Temporal.PlainDate | null,
  towards: 'past' | 'future',
): Temporal.PlainDate | string[] | null {
  const days = RELATIVE_DAYS.get(text);
  if (days !== undefined) return today?.add({ days }) ?? null;
  const day = readDay(text);
  if (day === null || Array.isArray(day)) return day;
  const dateIn = (year: number) => ifValid(() => Temporal.PlainDate.from({ ...day, year }, { overflow: 'reject' }));
  if (day.year !== null) return day.year < 100 ? null : dateIn(day.year);
  if (today === null) return null;
  const dates = [-1, 0, 1].flatMap((years) => dateIn(today.year + years) ?? []);
  if (towards === 'future') return dates.find((date) => today.until(date).days >= 0) ?? null;
  // Tomorrow's date is today's in another zone, and not last year's.
  return dates.findLast((date) => today.until(date).days <= 1) ?? null;
}

function readDay(text: string): Day | string[] | null {
  const sorted = /^(\d{4})([-/.])(\d{1,2})\2(\d{1,2})$/u.exec(text) ?? /^(\d{4})()(\d{2})(\d{2})$/u.exec(text);
  if (sorted !== null) return { year: Number(sorted[1]), month: Number(sorted[3]), day: Number(sorted[4]) };
  const dotted = /^(\d{1,2})\. ?(\d{1,2})\. ?(\d{4})$/u.exec(text);
  if (dotted !== null) return { year: Number(dotted[3]), month: Number(dotted[2]), day: Number(dotted[1]) };
  const named = new RegExp(`^(\\d{1,2})(?:st|nd|rd|th|\\.)?[ -]?${MONTH}\\.?[ -]?(\\d{4})?$`, 'u').exec(text);
  if (named !== null) return namedDay(named[3], named[2], named[1]);
  const american = new RegExp(`^${MONTH}\\.? ?(\\d{1,2})(?:st|nd|rd|th)?(?: (\\d{4}))?$`, 'u').exec(text);
  return american === null ? readSlashed(text) : namedDay(american[3], american[1], american[2]);
}

function namedDay(year: string | undefined, name = '', day = ''): Day {
  const month = MONTHS.findIndex((one) => name.startsWith(one)) + 1;
  return { year: year === undefined ? null : Number(year), month, day: Number(day) };
}

/** European dates start with the day and US dates with the month, so only a number above 12 resolves the order. */
function readSlashed(text: string): Day | string[] | null {
  const [, first = '', , second = '', year = ''] = /^(\d{1,2})([/-])(\d{1,2})\2(\d{4})$/u.exec(text) ?? [];
  if (year === '') return null;
  const a = Number(first);
  const b = Number(second);
  if (a > 12 || a === b) return { year: Number(year), month: b, day: a };
  if (b > 12) return { year: Number(year), month: a, day: b };
  const spellDay = (month: number, day: number): string =>
    `${year}-${String(month).padStart(2, '0')}-${String(day).padStart(2, '0')}`;
  return [spellDay(b, a), spellDay(a, b)];
}

/** @throws EngineError `usage`, which starts with the name of the field */
export function requireDay(name: string, typed: string, now = Date.now()): string {
  const read = parseTypedDay(typed, now);
  if ('day' in read) return read.day;
  throw new EngineError('usage', `${name}: ${read.problem}.`, { hint: DAY_EXAMPLE });
}
