/**
 * Time formatting for the renderer. UTC is primary and local time is secondary. Formatters shared with other outputs
 * are in `contract/wording.ts`.
 */
import {
  formatRoughDuration,
  formatClock,
  formatDuration,
  formatMeasured,
  joinWithAnd,
  systemName,
} from '../../electron/contract/wording.ts';
import type { Mode } from '../../electron/contract/vocabulary.ts';

/** Mode names shown on the window frame. */
export const MODE_LABELS: Readonly<Record<Mode, string>> = {
  live: 'Live recovery',
  rehearsal: 'Rehearsal',
  tabletop: 'Tabletop exercise',
};

export { systemName };

const FEW_NAMES = 3;

/** Lists system names, and only counts those beyond the first few. */
export function nameSystems(systems: readonly { system: string }[]): string {
  const names = [...new Set(systems.map(({ system }) => systemName(system)))];
  const others = names.length - FEW_NAMES;
  return joinWithAnd(others > 1 ? [...names.slice(0, FEW_NAMES), `${others} more`] : names);
}

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const WEEKDAYS = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];

/** Formats a time as `02:40`, in UTC. */
export function formatHourMinute(instant: string | number): string {
  return new Date(instant).toISOString().slice(11, 16);
}

/** Formats a date as `11 Sep`, adding the year if it is not the current one. */
export function formatShortDay(instant: string | number, now: number): string {
  const date = new Date(instant);
  const year = date.getUTCFullYear() === new Date(now).getUTCFullYear() ? '' : ` ${date.getUTCFullYear()}`;
  return `${date.getUTCDate()} ${MONTHS[date.getUTCMonth()] ?? ''}${year}`;
}

/** Formats a date as `Fri 11 Sep 2026`. */
export function formatLongDay(now: number): string {
  const date = new Date(now);
  return `${WEEKDAYS[date.getUTCDay()] ?? ''} ${date.getUTCDate()} ${MONTHS[date.getUTCMonth()] ?? ''} ${date.getUTCFullYear()}`;
}

/** Formats a time as `09:38` if it is today, and as `11 Sep 09:38` otherwise. */
export function formatDayTime(instant: string | number, now: number): string {
  const sameDay = new Date(instant).toISOString().slice(0, 10) === new Date(now).toISOString().slice(0, 10);
  return sameDay ? formatHourMinute(instant) : `${formatShortDay(instant, now)} ${formatHourMinute(instant)}`;
}

/** Formats a local time as `11:42 Berlin`. */
export function formatLocalTime(now: number, zone: string): string {
  const time = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit', timeZone: zone }).format(now);
  const city = zone.split('/').at(-1)?.replaceAll('_', ' ') ?? zone;
  return `${time} ${city}`;
}

/**
 * Formats a running or estimated duration, such as `49 s` or `1 h 8 min`. From one minute up, it rounds down to whole
 * minutes.
 */
export function formatMinutes(seconds: number): string {
  const s = Math.max(0, Math.floor(seconds));
  return formatDuration(s < 60 ? s : s - (s % 60));
}

/** Formats a step's duration as `24:11` or `1:24:07`. The hour is omitted if it is zero. */
export function formatStepClock(seconds: number): string {
  return formatClock(Math.max(0, seconds)).replace(/^0:0?/u, '');
}

/** Formats a deadline as `in 4 min` or `3 min overdue`. */
export function formatUntilDue(due: string, now: number): string {
  const seconds = (Date.parse(due) - now) / 1000;
  return seconds >= 0 ? `in ${formatRoughDuration(seconds)}` : `${formatRoughDuration(-seconds)} overdue`;
}

const UNITS: Readonly<Record<string, string>> = { h: 'hour', d: 'day', w: 'week', mo: 'month', y: 'year' };

/** Formats a runbook interval such as `7d` or `1mo` as `every 7 days` or `every month`. */
export function formatEvery(interval: string): string {
  const { count = '', unit = '' } = /^(?<count>\d+)(?<unit>h|d|w|mo|y)$/u.exec(interval)?.groups ?? {};
  const word = UNITS[unit];
  if (word === undefined) return `every ${interval}`;
  return count === '1' ? `every ${word}` : `every ${count} ${word}s`;
}

/** Formats a measurement against its objective, such as `20 min of 2 h` or `20 min, no objective`. */
export function formatAgainstTarget(measured: number | null, target: number | null): string {
  if (measured === null) return 'not measured';
  const taken = formatMeasured(measured, target);
  return target === null ? `${taken}, no objective` : `${taken} of ${formatDuration(target)}`;
}

/** Parses an RFC 3339 time to epoch milliseconds. Returns null if it is missing or invalid. */
export function parseMillis(instant: string | null): number | null {
  if (instant === null) return null;
  const at = Date.parse(instant);
  return Number.isNaN(at) ? null : at;
}

export const RATING_TONES = { P: 'green', S: 'green', M: 'amber', U: 'red', N: 'amber' } as const;
