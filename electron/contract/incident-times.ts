/** Formats the times and durations of an incident. */
import { formatDuration, formatUtcDateTime } from './wording.ts';

/** Formats a time, and includes the date if it differs from the date of the incident start. */
export function timeInIncident(instant: string, since: string): string {
  const text = formatUtcDateTime(instant);
  return instant.slice(0, 10) === since.slice(0, 10) ? text.slice(11, 16) : text.slice(0, 16);
}

/**
 * Rounds to minutes. Durations under two days keep their minutes, because a nightly backup loses about
 * a day.
 */
export function roundedDuration(seconds: number): string {
  if (seconds < 90) return formatDuration(seconds);
  const minutes = Math.round(seconds / 60);
  if (minutes < 24 * 60 || minutes >= 48 * 60) return formatDuration(minutes * 60);
  return `${Math.floor(minutes / 60)} h${minutes % 60 === 0 ? '' : ` ${minutes % 60} min`}`;
}
