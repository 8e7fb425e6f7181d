/** A time as databases print it. Without a zone it is UTC, as on every scratch server. */
const STORED = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d:\d\d(?:\.\d+)?)(?:Z|([+-]\d\d)(?::?(\d\d))?)?)?$/u;

/** @returns milliseconds since 1970; null for anything else, NULL included */
export function parseStoredTime(text: string): number | null {
  const [, day, time = '00:00:00', hours = '+00', minutes = '00'] = STORED.exec(text.trim()) ?? [];
  const at = day === undefined ? NaN : Date.parse(`${day}T${time}${hours}:${minutes}`);
  return Number.isNaN(at) ? null : at;
}
