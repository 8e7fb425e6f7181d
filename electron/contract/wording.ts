/** Formatting of times and quantities, shared by the window, the reports and the terminal. */
import type { VerificationLevel } from './vocabulary.ts';

export const DAY_S = 86_400;
export const DAY_MS = DAY_S * 1000;
export const HOUR_MS = 3_600_000;

/** Display names. Runbooks and JSON use the ids. */
export const VERIFICATION_LEVEL_NAMES: Readonly<Record<VerificationLevel, string>> = {
  seen: 'Found',
  listed: 'Readable',
  intact: 'Intact',
  restored: 'Restored',
  asserted: 'Data checked',
  'key-proven': 'App key checked',
};

/** Each screen and page spells out an objective once. */
export const SPELLED_OUT = { RTO: 'RTO (recovery time objective)', RPO: 'RPO (recovery point objective)' } as const;

/** Formats a duration with at most two units, such as `1 h 24 min`, `12 min 30 s`, `45 s` or `3 d 4 h`. */
export function formatDuration(seconds: number): string {
  const total = Math.round(Math.abs(seconds));
  const days = Math.floor(total / DAY_S);
  const hours = Math.floor((total % DAY_S) / 3_600);
  const minutes = Math.floor((total % 3_600) / 60);
  const rest = total % 60;
  if (days > 0) return hours > 0 ? `${days} d ${hours} h` : `${days} d`;
  if (hours > 0) return minutes > 0 ? `${hours} h ${minutes} min` : `${hours} h`;
  if (minutes > 0) return rest > 0 && minutes < 60 ? `${minutes} min ${rest} s` : `${minutes} min`;
  return `${rest} s`;
}

/** Like `formatDuration`, but takes milliseconds and handles times under one second. */
export function formatElapsed(milliseconds: number): string {
  return milliseconds < 1000 ? 'under 1 s' : formatDuration(milliseconds / 1000);
}

export function formatEstimate(milliseconds: number): string {
  return `${milliseconds < 1000 ? '' : 'about '}${formatElapsed(milliseconds)}`;
}

/** Formats a duration with one unit, rounded down, such as `17 h`, `3 d` or `56 min`. */
export function formatRoughDuration(seconds: number): string {
  const s = Math.max(0, Math.floor(seconds));
  if (s >= 2 * DAY_S) return `${Math.floor(s / DAY_S)} d`;
  if (s >= 2 * 3_600) return `${Math.floor(s / 3_600)} h`;
  return s >= 60 ? `${Math.floor(s / 60)} min` : `${s} s`;
}

/** Returns text such as `2 s ago` or `9 h ago`. Tolerates a few minutes of clock skew. */
export function formatAgo(instant: string, now: number): string {
  const seconds = (now - Date.parse(instant)) / 1000;
  return seconds < -5 * 60 ? 'in the future (check for clock skew)' : `${formatRoughDuration(seconds)} ago`;
}

/** Appends the excess, as in `1 h and 12 s`, if rounding would hide that the objective was missed. */
export function formatMeasured(seconds: number, target: number | null): string {
  const text = formatDuration(seconds);
  const hidesMiss = target !== null && seconds > target && text === formatDuration(target);
  return hidesMiss ? `${text} and ${formatDuration(Math.ceil(seconds - target))}` : text;
}

/** The second day keeps its minutes, because a nightly backup loses about a day. */
export function formatDataLoss(seconds: number, rpo: number | null = null): string {
  const isNarrowMiss = rpo !== null && seconds > rpo && seconds < rpo + 60;
  if (isNarrowMiss || seconds < DAY_S || seconds >= 2 * DAY_S) return formatMeasured(seconds, rpo);
  const minutes = Math.floor((seconds % 3_600) / 60);
  return `${Math.floor(seconds / 3_600)} h${minutes === 0 ? '' : ` ${minutes} min`}`;
}

/** Formats a running clock as `1:24:07`. Negative times have a leading minus sign. */
export function formatClock(seconds: number): string {
  const total = Math.floor(Math.abs(seconds));
  const pad = (n: number): string => String(n).padStart(2, '0');
  const text = `${Math.floor(total / 3_600)}:${pad(Math.floor((total % 3_600) / 60))}:${pad(total % 60)}`;
  return seconds < 0 ? `−${text}` : text;
}

/** Converts epoch milliseconds to an RFC 3339 timestamp in UTC. */
export function iso(wall: number): string;
export function iso(wall: number | null): string | null;
export function iso(wall: number | null): string | null {
  return wall === null ? null : new Date(wall).toISOString();
}

/** Formats an RFC 3339 timestamp as a UTC time of day, such as `14:32:07`. */
export function formatUtcTime(instant: string): string {
  return new Date(instant).toISOString().slice(11, 19);
}

/** Formats an RFC 3339 timestamp as `2026-04-25 14:32:07 UTC`. */
export function formatUtcDateTime(instant: string): string {
  return `${new Date(instant).toISOString().slice(0, 10)} ${formatUtcTime(instant)} UTC`;
}

/** Formats a size in decimal (SI) units, such as `305 GB`, `1.4 MB` or `812 bytes`. */
export function formatBytes(bytes: number): string {
  const units = ['bytes', 'kB', 'MB', 'GB', 'TB', 'PB'];
  let value = bytes;
  let unit = 0;
  while (value >= 1000 && unit < units.length - 1) {
    value /= 1000;
    unit += 1;
  }
  const digits = unit === 0 || value >= 100 ? 0 : 1;
  return `${value.toFixed(digits).replace(/\.0$/u, '')} ${units[unit] ?? 'bytes'}`;
}

/** Returns the count with its singular or plural form, such as `1 check` or `3 checks`. */
export function pluralize(count: number, one: string, many: string): string {
  return `${count} ${count === 1 ? one : many}`;
}

export function capitalize(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}

/** Appends a full stop unless the text already ends with closing punctuation. */
export function toSentence(text: string): string {
  const trimmed = text.trim();
  return /[.!?:]$/u.test(trimmed) ? trimmed : `${trimmed}.`;
}

/** Spellings that capitalisation gets wrong, for the built-in examples and the products that have a template. */
const SPELLINGS = ['AKKO', 'etcd', 'GitLab', 'MariaDB', 'MongoDB', 'MySQL', 'n8n', 'PostgreSQL', 'SQLite', 'WordPress'];

/** Converts a system id such as `ampora` to `Ampora`. Compiled steps use this, because their digest must not vary. */
export function nameFromId(id: string): string {
  if (/^host-jobs(?:-|$)/u.test(id)) return capitalize(id.replaceAll('-', ' '));
  return id
    .split('-')
    .map((word) => SPELLINGS.find((spelling) => spelling.toLowerCase() === word) ?? capitalize(word))
    .join(' ');
}

/** Events, findings and messages only carry a system's id, so each process collects the titles that it has read. */
const titles = new Map<string, string>();

/**
 * Only takes a title that the id was made from, because any other may not fit into a sentence. Names also end up in
 * Markdown and in scripts, so it must be free of their syntax.
 */
export function rememberSystemTitle(id: string, title: string): void {
  const isName = /^[\p{L}\p{M}\p{N} .-]+$/u.test(title) && !/^[a-z\d -]+$/u.test(title);
  const letters = title
    .normalize('NFKD')
    .toLowerCase()
    .replace(/^[^a-z]+|[^a-z\d]+/gu, '');
  if (isName && (letters === '' || letters === id.replaceAll('-', ''))) titles.set(id, title);
}

export const systemName = (id: string): string => titles.get(id) ?? nameFromId(id);

/** Like `pluralize`, but with thousands separators, as in "1,204 rows". */
export function countOf(count: number, one: string, many: string): string {
  // The first `toLocaleString` loads locale data, which slows down startup.
  const digits = /^\d{1,3}$/u.test(String(count)) ? count : count.toLocaleString('en-US');
  return `${digits} ${count === 1 ? one : many}`;
}

/** Joins names as in `Ada, Ben and Cy`. The first `Intl.ListFormat` would add about 25 ms to `status`. */
export function joinWithAnd(names: readonly string[]): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

/** Returns at most `most` characters. A longer text ends with an ellipsis, and no character is cut in half. */
export function truncate(text: string, most: number): string {
  return text.length <= most ? text : `${text.slice(0, most - 1).replace(/\p{Cs}$/u, '')}…`;
}

/** Collapses the text to one line, and truncates it after a word. */
export function shorten(text: string, most: number): string {
  const line = text.replace(/\s+/gu, ' ').trim();
  return line.length <= most ? line : truncate(line, most).replace(/ \S{0,20}…$/u, '…');
}
