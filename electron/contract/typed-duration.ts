/**
 * Parses durations as users type them and as Blackstart prints them: `90 min`, `1h30`, `1.5 hours`, `1 h 24 min`,
 * `1:24:07`.
 */
import { Duration } from './scalars.ts';
import { DAY_S } from './wording.ts';

type Unit = 'd' | 'h' | 'm' | 's';
const SECONDS: Readonly<Record<Unit, number>> = { d: DAY_S, h: 3_600, m: 60, s: 1 };
const UNITS: readonly (readonly [names: RegExp, unit: Unit, times: number])[] = [
  [/^(?:s|secs?|seconds?|sekunden?)$/u, 's', 1],
  [/^(?:m|mins?|minutes?|minuten?)$/u, 'm', 1],
  [/^(?:h|hrs?|hours?|std|stunden?)$/u, 'h', 1],
  [/^(?:d|days?|tage?)$/u, 'd', 1],
  [/^(?:w|wks?|weeks?|wochen?)$/u, 'd', 7],
];
/** The implied unit of a trailing number. In `1h30`, 30 means minutes. */
const NEXT_SMALLER: Readonly<Partial<Record<Unit, Unit>>> = { h: 'm', m: 's' };

/** Returns the duration in runbook format, such as `1h30m`, or null if it is invalid or ambiguous. */
export function parseTypedDuration(text: string): string | null {
  const plain = text
    .toLowerCase()
    .replace(/[\s\u00a0\u202f]+/gu, ' ')
    .trim();
  const spelled = readClock(plain) ?? readAmounts(plain.replace(/^pt?(?=\d)/u, '').replace(/(?<=\dd)t(?=\d)/u, ''));
  return spelled !== null && Duration.safeParse(spelled).success ? spelled : null;
}

/** Parses `1:24:07`. Seconds are required, because `1:24` could also mean minutes and seconds. */
function readClock(text: string): string | null {
  const [, hours = '', minutes = '', seconds = ''] = /^(\d{1,4}):([0-5]\d):([0-5]\d)$/u.exec(text) ?? [];
  return hours === '' ? null : toRunbookDuration(Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds));
}

/** Parses amounts with units, largest unit first. A single integer amount keeps its unit, so `90 min` becomes `90m`. */
function readAmounts(text: string): string | null {
  const parts = [...text.matchAll(/(\d+)(?:[.,](\d{1,3}))? ?([a-z]*)\.?(?: and |, ?| |$)?/gu)];
  if (parts.length === 0 || parts.map(([whole]) => whole).join('') !== text) return null;
  let seconds = 0;
  let last: Unit | undefined;
  for (const [, whole = '', fraction = '0', name = ''] of parts) {
    const [, named, times = 1] = UNITS.find(([names]) => names.test(name)) ?? [];
    const unit = named ?? (name === '' && last !== undefined ? NEXT_SMALLER[last] : undefined);
    if (unit === undefined || (last !== undefined && SECONDS[unit] >= SECONDS[last])) return null;
    const amount = Number(`${whole}.${fraction}`) * times;
    if (parts.length === 1 && Number.isInteger(amount)) return `${amount}${unit}`;
    seconds += amount * SECONDS[unit];
    last = unit;
  }
  return toRunbookDuration(seconds);
}

function toRunbookDuration(seconds: number): string {
  let left = Math.round(seconds);
  const parts = (['d', 'h', 'm', 's'] as const).map((unit) => {
    const count = Math.floor(left / SECONDS[unit]);
    left -= count * SECONDS[unit];
    return count === 0 ? '' : `${count}${unit}`;
  });
  return parts.join('') || '0s';
}
