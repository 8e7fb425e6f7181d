/**
 * The parser for all durations that users type, which also reads them as Blackstart prints them: `90 min`, `1h30`,
 * `1.5 hours`, `1 h 24 min`, `1:24:07`. It reads the whole text or rejects it.
 */
import { Duration, Period } from './scalars.ts';
import { DAY_S } from './wording.ts';

type Unit = 'd' | 'h' | 'm' | 's';
const SECONDS: Readonly<Record<Unit, number>> = { d: DAY_S, h: 3_600, m: 60, s: 1 };
const UNITS: readonly (readonly [names: string, unit: Unit, times: number])[] = [
  ['s|secs?|seconds?|sekunden?', 's', 1],
  ['m|mins?|minutes?|minuten?', 'm', 1],
  ['h|hrs?|hours?|std|stunden?', 'h', 1],
  ['d|days?|tage?', 'd', 1],
  ['w|wks?|weeks?|wochen?', 'd', 7],
];
export const UNIT_NAMES = UNITS.map(([names]) => names).join('|');
/** The implied unit of a trailing number. In `1h30`, 30 means minutes. */
const NEXT_SMALLER: Readonly<Partial<Record<Unit, Unit>>> = { h: 'm', m: 's' };

/**
 * Returns the duration in runbook format, such as `1h30m`, or null if it is invalid or ambiguous.
 * @param shownUnit the unit of a bare number, if the field names one
 */
export function parseTypedDuration(text: string, shownUnit = ''): string | null {
  const plain = text.toLowerCase().replace(/\s+/gu, ' ').trim();
  const amounts = /^[\d.,]+$/u.test(plain) ? `${plain}${shownUnit}` : withoutIsoMarks(plain);
  const spelled = readClock(plain) ?? readAmounts(amounts);
  return spelled !== null && Duration.safeParse(spelled).success ? spelled : null;
}

/** Like `parseTypedDuration`, but also reads months and years, such as `3 months`. */
export function parseTypedPeriod(text: string): string | null {
  const plain = text.trim();
  if (Period.safeParse(plain).success) return plain;
  const [, count, months] = /^(\d{1,3})\s?(?:(mos?|months?|monate?)|y|yrs?|years?|jahre?)$/iu.exec(plain) ?? [];
  if (count !== undefined) return `${count}${months === undefined ? 'y' : 'mo'}`;
  // "3 M" may mean months or minutes.
  return /^\d+\s?m$/iu.test(plain) ? null : parseTypedDuration(plain);
}

/** Converts ISO 8601's `p1dt2h` to `1d2h`. An `m` before the `t` means months, so it is left to be rejected. */
const withoutIsoMarks = (text: string): string => text.replace(/^p((?:[\d.,]+[wd])*)(?:t|$)/u, '$1');

/** Parses `1:24:07`. Seconds are required, because `1:24` could also mean minutes and seconds. */
function readClock(text: string): string | null {
  const [, hours = '', minutes = '', seconds = ''] = /^(\d{1,4}):([0-5]\d):([0-5]\d)$/u.exec(text) ?? [];
  return hours === '' ? null : formatRunbookDuration(Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds));
}

/**
 * Parses amounts with units, largest unit first. A single integer amount keeps its unit, so `90 min` becomes `90m`.
 * Three decimals are rejected, because the separator in `1,440` may mark thousands.
 */
function readAmounts(text: string): string | null {
  const parts = [...text.matchAll(/(\d{1,9})(?:[.,](\d{1,2}))?(?:[ -]?([a-z]+)(?:\.(?!\d))?(?:,? and |, ?| )?|$)/guy)];
  if (parts.length === 0 || parts.map(([whole]) => whole).join('') !== text) return null;
  let seconds = 0;
  let last: Unit | undefined;
  for (const [, whole = '', fraction = '0', name = ''] of parts) {
    const [, named, times = 1] = UNITS.find(([names]) => new RegExp(`^(?:${names})$`, 'u').test(name)) ?? [];
    const unit = named ?? (name === '' && last !== undefined ? NEXT_SMALLER[last] : undefined);
    if (unit === undefined || (last !== undefined && SECONDS[unit] >= SECONDS[last])) return null;
    const amount = Number(`${whole}.${fraction}`) * times;
    if (parts.length === 1 && Number.isInteger(amount)) return `${amount}${unit}`;
    seconds += amount * SECONDS[unit];
    last = unit;
  }
  return formatRunbookDuration(seconds);
}

export function formatRunbookDuration(seconds: number): string {
  const balanced = Temporal.Duration.from({ seconds: Math.round(seconds) }).round({ largestUnit: 'day' });
  return balanced.toString().toLowerCase().replace(/[pt]/gu, '');
}
