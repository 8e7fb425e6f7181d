/** The laptop's time zone, and times as its clock shows them. */
import { formatUtcDateTime, iso } from './wording.ts';

/** Returns null if the offset is zero. Checking the offset first avoids loading the time zone data. */
export const zoneUnlessUtc = (at: number): string | null =>
  new Date(at).getTimezoneOffset() === 0 ? null : laptopZone();

/** Returns an IANA name, or a fixed offset for a setting such as `TZ=UTC-2`, which Temporal reports as UTC. */
export function laptopZone(): string {
  const name = Temporal.Now.timeZoneId();
  if (name !== 'UTC' && name !== 'Etc/Unknown') return name;
  return new Date().toTimeString().replace(/^.*GMT([+-]\d\d)(\d\d).*$/u, '$1:$2');
}

/** Formats a time as `2026-04-25 14:30:00 UTC (16:30 on this laptop)`. The local date is added if it differs. */
export function formatOnBothClocks(at: number): string {
  const utc = formatUtcDateTime(iso(at));
  const zone = zoneUnlessUtc(at);
  if (zone === null) return utc;
  const local = formatWallTime(at, zone);
  return `${utc} (${local.replace(utc.slice(0, 11), '')} on this laptop)`;
}

/** Formats a time as `2026-04-25 16:30`. */
export function formatWallTime(at: number, zone: string): string {
  const wall = Temporal.Instant.fromEpochMilliseconds(at).toZonedDateTimeISO(zone).toPlainDateTime();
  return wall.toString({ smallestUnit: 'minute' }).replace('T', ' ');
}
