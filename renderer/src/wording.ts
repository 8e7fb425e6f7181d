/** How the page says times: UTC first, the local time small; `contract/wording.ts` holds what other outputs say too. */
import { formatRoughDuration, formatClock, formatDuration, formatMeasured } from '../../electron/contract/wording.ts';
import type { Mode } from '../../electron/contract/vocabulary.ts';

/** How each mode is called on the frame. */
export const MODE_LABELS: Readonly<Record<Mode, string>> = {
  live: 'Live recovery',
  rehearsal: 'Rehearsal',
  tabletop: 'Tabletop',
};

export { systemName } from '../../electron/contract/wording.ts';

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const WEEKDAYS = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];

/** `02:40`, in UTC. */
export function formatHourMinute(instant: string | number): string {
  return new Date(instant).toISOString().slice(11, 16);
}

/** `11 Sep`, with the year when it is another one than now's. */
export function formatShortDay(instant: string | number, now: number): string {
  const date = new Date(instant);
  const year = date.getUTCFullYear() === new Date(now).getUTCFullYear() ? '' : ` ${date.getUTCFullYear()}`;
  return `${date.getUTCDate()} ${MONTHS[date.getUTCMonth()] ?? ''}${year}`;
}

/** `Fri 11 Sep 2026`. */
export function formatLongDay(now: number): string {
  const date = new Date(now);
  return `${WEEKDAYS[date.getUTCDay()] ?? ''} ${date.getUTCDate()} ${MONTHS[date.getUTCMonth()] ?? ''} ${date.getUTCFullYear()}`;
}

/** `09:38` today, else `11 Sep 09:38`. */
export function formatDayTime(instant: string | number, now: number): string {
  const sameDay = new Date(instant).toISOString().slice(0, 10) === new Date(now).toISOString().slice(0, 10);
  return sameDay ? formatHourMinute(instant) : `${formatShortDay(instant, now)} ${formatHourMinute(instant)}`;
}

/** `11:42 Berlin`. */
export function formatLocalTime(now: number, zone: string): string {
  const time = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit', timeZone: zone }).format(now);
  const city = zone.split('/').at(-1)?.replaceAll('_', ' ') ?? zone;
  return `${time} ${city}`;
}

/** `49 s`, `52 min`, `1 h 8 min`: whole minutes from one minute on, for what still grows and for forecasts. */
export function formatMinutes(seconds: number): string {
  const s = Math.max(0, Math.floor(seconds));
  return formatDuration(s < 60 ? s : s - (s % 60));
}

/** `24:11`, `1:24:07`: the time of a step; minutes do not wait for an hour. */
export function formatStepClock(seconds: number): string {
  return formatClock(Math.max(0, seconds)).replace(/^0:0?/u, '');
}

/** `in 4 min`, `3 min late`. */
export function formatUntilDue(due: string, now: number): string {
  const seconds = (Date.parse(due) - now) / 1000;
  return seconds >= 0 ? `in ${formatRoughDuration(seconds)}` : `${formatRoughDuration(-seconds)} late`;
}

const UNITS: Readonly<Record<string, string>> = { h: 'hour', d: 'day', w: 'week', mo: 'month', y: 'year' };

/** `every 7 days`, `every month`, of a runbook's `7d` and `1mo`. */
export function formatEvery(interval: string): string {
  const { count = '', unit = '' } = /^(?<count>\d+)(?<unit>h|d|w|mo|y)$/u.exec(interval)?.groups ?? {};
  const word = UNITS[unit];
  if (word === undefined) return `every ${interval}`;
  return count === '1' ? `every ${word}` : `every ${count} ${word}s`;
}

/** `20 min of 2 h`, `20 min, no target`. */
export function formatAgainstTarget(measured: number | null, target: number | null): string {
  if (measured === null) return 'not measured';
  const taken = formatMeasured(measured, target);
  return target === null ? `${taken}, no target` : `${taken} of ${formatDuration(target)}`;
}

/** Seconds since 1970 of a RFC 3339 time, or null. */
export function parseMillis(instant: string | null): number | null {
  if (instant === null) return null;
  const at = Date.parse(instant);
  return Number.isNaN(at) ? null : at;
}
