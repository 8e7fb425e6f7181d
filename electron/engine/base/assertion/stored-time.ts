/** Matches a timestamp as databases print it. The default zone is UTC, which every temporary server uses. */
const STORED = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d:\d\d(?:\.\d+)?)(?:Z|([+-]\d\d)(?::?(\d\d))?)?)?$/u;

/** Returns Unix time in milliseconds, or null if the text is not a timestamp (including SQL NULL). */
export function parseStoredTime(text: string): number | null {
  const [, day, time = '00:00:00', hours = '+00', minutes = '00'] = STORED.exec(text.trim()) ?? [];
  const at = day === undefined ? NaN : Date.parse(`${day}T${time}${hours}:${minutes}`);
  return Number.isNaN(at) ? null : at;
}
