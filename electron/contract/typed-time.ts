/**
 * Parses dates and times as users type them and as Blackstart prints them. The default time zone is UTC. Ambiguous
 * input is rejected with both interpretations, because the wrong time would restore the wrong data.
 */

import { z } from 'zod';
import { DAY_PATTERN } from './scalars.ts';
import { DAY_MS } from './wording.ts';

export type TypedTime = { at: number } | { problem: string };

/** Example formats for error hints. */
export const TIME_EXAMPLES = 'Use a format such as "2026-04-25 14:30 UTC", "14:30 today" or "10 min ago".';
export const DAY_EXAMPLE = 'Use a format such as 2026-04-25.';

const MINUTE_MS = 60_000;
const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'] as const;
const MONTH =
  '(jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sept?(?:ember)?|oct(?:ober)?|nov(?:ember)?|dec(?:ember)?)';
const UNIT_MS: Readonly<Record<string, number>> = {
  s: 1000,
  m: MINUTE_MS,
  h: 60 * MINUTE_MS,
  d: DAY_MS,
  w: 7 * DAY_MS,
};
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
 * @param now the reference for relative input, such as "today", "10 min ago" or a time without a date (its latest
 * occurrence); null disallows relative input
 */
export function parseTypedTime(text: string, now: number | null): TypedTime {
  const plain = normaliseInput(text);
  const digits = /^\d+(?:\.\d+)?$/u.test(plain) ? readDigits(plain) : undefined;
  if (digits !== undefined) return digits ?? unknown(text);
  const ago = now === null ? null : readAgo(plain);
  if (ago !== null && now !== null) return ago > now ? unknown(text) : { at: now - ago };
  const [clock, rest] = takeClock(plain);
  const [offset, dayText] = takeZone(rest);
  // "Yesterday" without a time of day is not specific enough.
  if (clock === 'none' || offset === null || (clock === null && /^[a-z]+$/u.test(dayText))) return unknown(text);
  if (dayText === '' && clock !== null && now !== null) {
    const today = startOfDay(now) + clock - offset;
    return { at: today > now ? today - DAY_MS : today };
  }
  const day = readDay(dayText, now);
  if (Array.isArray(day)) return { problem: couldBe(dayText, day) };
  const start = day === null ? null : resolveDay(day, now, 'past');
  return start === null ? unknown(text) : { at: start + (clock ?? 0) - offset };
}

/** Returns false if `parseTypedTime` would assume UTC. */
export function hasTimeZone(text: string): boolean {
  const plain = normaliseInput(text);
  if (/^(?:\d{9,10}(?:\.\d+)?|\d{13})$/u.test(plain) || readAgo(plain) !== null) return true;
  return /\u0001 ?(?:z\b|utc|gmt|[+-]\d{1,2}(?::?\d{2})?(?![\d-]))|(?:utc|gmt|\dz)$/u.test(takeClock(plain)[1]);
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
  const day = clock === 'none' ? null : /^\d+$/u.test(dayText) ? compactDay(dayText) : readDay(dayText, now);
  if (Array.isArray(day)) return { problem: couldBe(text.trim(), day), days: day };
  const start = day === null ? null : resolveDay(day, now, 'future');
  return start === null
    ? { problem: `"${text.trim()}" is not a valid date` }
    : { day: new Date(start).toISOString().slice(0, 10) };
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

const ISO = /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}(?:\.\d{1,9})?(?:Z|[+-]\d{2}:\d{2})$/u;

/** A timestamp, normalised to the form `2026-04-25T14:30:00Z`. Input that is already in this format is unchanged. */
export const TypedTimestamp = z
  .string()
  .overwrite((text) => {
    const read = ISO.test(text) ? null : parseTypedTime(text, null);
    return read !== null && 'at' in read ? new Date(read.at).toISOString().replace('.000Z', 'Z') : text;
  })
  .refine(
    (text) => ISO.test(text) && 'at' in parseTypedTime(text, null),
    'expected a time such as 2026-04-25 14:30 UTC',
  );

function unknown(text: string): TypedTime {
  const zone = /\b(?!utc|gmt)([a-z]{2,4}t)\b/iu.exec(text)?.[1];
  return {
    problem: `"${text.trim()}" is not a valid time${zone === undefined || !/\d:\d/u.test(text) ? '' : `: replace the time zone ${zone} with a UTC offset, such as +02:00`}`,
  };
}

/**
 * Lowercases the text and normalises spaces and dashes. Removes local times in brackets, weekday names and filler
 * words.
 */
function normaliseInput(text: string): string {
  return GERMAN_MONTHS.reduce((words, [german, english]) => words.replace(german, english), text.toLowerCase())
    .replace(/[\s\u00a0\u202f]+/gu, ' ')
    .replace(/[\u2010-\u2015\u2212]/gu, '-')
    .replace(/\([^()]*\)\s*$/u, '')
    .replace(/(\d)t(\d)/gu, '$1 $2')
    .replace(
      /^(\d{8}) (\d{2})(\d{2})(\d{2})?(?!\d)/u,
      (_, day: string, hour: string, minute: string, second = '00') => `${day} ${hour}:${minute}:${String(second)}`,
    )
    .replace(/\b(?:mon|tue(?:s)?|wed(?:nes)?|thu(?:rs)?|fri|sat(?:ur)?|sun)(?:day)?\b[.,]?/gu, ' ')
    .replace(/^(?:(?:mon|diens|donners|frei|sams|sonn)tag|mittwoch|(?:mo|di|mi|do|fr|sa|so)(?=[.,]))[.,]* /gu, '')
    .replace(/\b(?:at|on)\b|,/gu, ' ')
    .replace(/ +/gu, ' ')
    .trim();
}

/**
 * Parses `20260425`, `202604251430`, or Unix time in seconds or milliseconds (9, 10 or 13 digits for times since 1973).
 * Returns null for any other number.
 */
function readDigits(text: string): TypedTime | null {
  const [whole = ''] = text.split('.');
  if (whole.length === 10 || whole.length === 9) return { at: Math.round(Number(text) * 1000) };
  if (text !== whole) return null;
  if (whole.length === 13) return { at: Number(whole) };
  if (![8, 12, 14].includes(whole.length)) return null;
  const day = compactDay(whole.slice(0, 8));
  const start = day === null ? null : resolveDay(day, null, 'past');
  const clock = clockOf(whole.slice(8, 10), whole.slice(10, 12), whole.slice(12, 14));
  return start === null || clock === null ? null : { at: start + clock };
}

function compactDay(text: string): Day | null {
  const [, year = '', month = '', day = ''] = /^(\d{4})(\d{2})(\d{2})$/u.exec(text) ?? [];
  return year === '' ? null : { year: Number(year), month: Number(month), day: Number(day) };
}

/** Parses `10 min ago`, `1h30m ago` or `now` to milliseconds before now. Returns null for anything else. */
function readAgo(text: string): number | null {
  if (text === 'now') return 0;
  const said =
    /^((?:\d+(?:\.\d+)? ?(?:s(?:ec(?:ond)?s?)?|m(?:in(?:ute)?s?)?|h(?:(?:ou)?rs?)?|d(?:ays?)?|w(?:eeks?)?)(?: and)? ?)+)ago$/u.exec(
      text,
    )?.[1];
  if (said === undefined) return null;
  return [...said.matchAll(/(\d+(?:\.\d+)?) ?([smhdw])/gu)].reduce(
    (sum, [, amount = '', unit = '']) => sum + Number(amount) * (UNIT_MS[unit] ?? 0),
    0,
  );
}

function clockOf(hour: string, minute: string, second: string, half?: string): number | null {
  const hours = Number(hour || 0);
  const minutes = Number(minute || 0);
  const seconds = Number((second || '0').replace(',', '.'));
  if (half !== undefined && (hours < 1 || hours > 12)) return null;
  const full = half === undefined ? hours : (hours % 12) + (half === 'pm' ? 12 : 0);
  return full > 23 || minutes > 59 || seconds >= 61
    ? null
    : Math.round((full * 3600 + minutes * 60 + Math.min(seconds, 59.999)) * 1000);
}

/**
 * Returns the time of day in milliseconds since midnight, and the remaining text. The time is null if absent and `none`
 * if invalid.
 */
function takeClock(text: string): [clock: number | null | 'none', rest: string] {
  const found =
    /(?<![\d:+.-])(\d{1,2})[:h](\d{2})(?::(\d{2}(?:[.,]\d{1,9})?))?(?: ?([ap])\.?m\b\.?)?(?: ?h\b)?/u.exec(text) ??
    /(?<![\d:+.-])(\d{1,2})()() ?([ap])\.?m\b\.?/u.exec(text);
  if (found === null) return [null, text];
  const [whole, hour = '', minute = '', second = '', half] = found;
  const clock = clockOf(hour, minute, second, half === undefined ? undefined : `${half}m`);
  return [clock ?? 'none', `${text.slice(0, found.index)}${CLOCK}${text.slice(found.index + whole.length)}`];
}

/** Returns the UTC offset in milliseconds, and the remaining text. The offset is 0 if absent and null if invalid. */
function takeZone(text: string): [offset: number | null, rest: string] {
  const zone = /\u0001 ?(?:z\b|utc|gmt)? ?(?:([+-])(\d{1,2})(?::?(\d{2}))?(?![\d-]))?/u.exec(text);
  const rest = text
    .replace(zone?.[0] ?? CLOCK, ' ')
    .replace(/(?: |(?<=\d))(?:utc|gmt|z)$/u, '')
    .replace(/ +/gu, ' ')
    .trim();
  if (zone?.[1] === undefined) return [0, rest];
  const minutes = Number(zone[2]) * 60 + Number(zone[3] ?? 0);
  return [minutes > 14 * 60 ? null : (zone[1] === '-' ? -1 : 1) * minutes * MINUTE_MS, rest];
}

/** Parses a date. Returns both interpretations if it is ambiguous, or null if it is invalid. */
function readDay(text: string, now: number | null): Day | string[] | null {
  if (now !== null && (text === 'today' || text === 'yesterday' || text === 'tomorrow'))
    return dayOf(now + (text === 'today' ? 0 : text === 'yesterday' ? -DAY_MS : DAY_MS));
  const iso = /^(\d{4})([-/.])(\d{1,2})\2(\d{1,2})$/u.exec(text);
  if (iso !== null) return { year: Number(iso[1]), month: Number(iso[3]), day: Number(iso[4]) };
  if (/^\d{8}$/u.test(text)) return compactDay(text);
  const dotted = /^(\d{1,2})\. ?(\d{1,2})\. ?(\d{4})$/u.exec(text);
  if (dotted !== null) return { year: Number(dotted[3]), month: Number(dotted[2]), day: Number(dotted[1]) };
  const named = new RegExp(`^(\\d{1,2})(?:st|nd|rd|th|\\.)?[ -]?${MONTH}\\.?[ -]?(\\d{4})?$`, 'u').exec(text);
  if (named !== null)
    return { year: named[3] === undefined ? null : Number(named[3]), month: monthOf(named[2]), day: Number(named[1]) };
  const american = new RegExp(`^${MONTH}\\.? ?(\\d{1,2})(?:st|nd|rd|th)?(?: (\\d{4}))?$`, 'u').exec(text);
  if (american !== null)
    return {
      year: american[3] === undefined ? null : Number(american[3]),
      month: monthOf(american[1]),
      day: Number(american[2]),
    };
  return readSlashed(text);
}

/** European dates start with the day and US dates with the month, so only a number above 12 resolves the order. */
function readSlashed(text: string): Day | string[] | null {
  const [, first = '', , second = '', year = ''] = /^(\d{1,2})([/-])(\d{1,2})\2(\d{4})$/u.exec(text) ?? [];
  if (year === '') return null;
  const a = Number(first);
  const b = Number(second);
  if (a > 12 || a === b) return { year: Number(year), month: b, day: a };
  if (b > 12) return { year: Number(year), month: a, day: b };
  const iso = (month: number, day: number): string =>
    `${year}-${String(month).padStart(2, '0')}-${String(day).padStart(2, '0')}`;
  return [iso(b, a), iso(a, b)];
}

function monthOf(name = ''): number {
  return MONTHS.findIndex((month) => name.startsWith(month)) + 1;
}

function dayOf(at: number): Day {
  const date = new Date(at);
  return { year: date.getUTCFullYear(), month: date.getUTCMonth() + 1, day: date.getUTCDate() };
}

function startOfDay(at: number): number {
  return Math.floor(at / DAY_MS) * DAY_MS;
}

/**
 * Returns the start of the day, or null if the date does not exist. Without a year, it picks the previous or next
 * occurrence, depending on `towards`.
 */
function resolveDay({ year, month, day }: Day, now: number | null, towards: 'past' | 'future'): number | null {
  if (year === null) {
    if (now === null) return null;
    const thisYear = new Date(now).getUTCFullYear();
    const today = startOfDay(now);
    const near = resolveDay({ year: thisYear, month, day }, now, towards);
    const isRight = near !== null && (towards === 'past' ? near <= today : near >= today);
    return isRight ? near : resolveDay({ year: thisYear + (towards === 'past' ? -1 : 1), month, day }, now, towards);
  }
  const at = Date.UTC(year, month - 1, day);
  const date = new Date(at);
  return date.getUTCFullYear() === year && date.getUTCMonth() === month - 1 && date.getUTCDate() === day ? at : null;
}
