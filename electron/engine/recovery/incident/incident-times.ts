/** Parses the incident start and declaration times entered by the user. */
import { EngineError } from '../../../contract/errors.ts';
import { parseTypedTime, TIME_EXAMPLES } from '../../../contract/typed-time.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';

/** Allowed clock skew between the person who reported the incident and this laptop. */
const AHEAD_MS = 5 * 60_000;

/**
 * Parses a user-entered time and returns it as RFC 3339 UTC, or null if none was given.
 * @throws EngineError `usage` if the time is invalid, ambiguous or in the future.
 */
export function parseIncidentTime(name: string, text: string | undefined, now: number): string | null {
  if (text === undefined) return null;
  const read = parseTypedTime(text, now);
  if ('problem' in read) throw new EngineError('usage', `${name}: ${read.problem}.`, { hint: TIME_EXAMPLES });
  const instant = new Date(read.at);
  if (instant.getTime() > now + AHEAD_MS)
    throw new EngineError(
      'usage',
      `${name}: ${formatUtcDateTime(instant.toISOString())} is in the future. The current time on this laptop is ${formatUtcDateTime(new Date(now).toISOString())}.`,
      { hint: 'Correct the time or the system clock.' },
    );
  return instant.toISOString();
}

/**
 * The declaration time defaults to now, and the incident start to the declaration time. Throws like
 * `parseIncidentTime`.
 */
export function parseIncidentTimes(
  { declared_at, outage_at }: { declared_at?: string | undefined; outage_at?: string | undefined },
  now: number,
): { declared_at: string; outage_at: string } {
  const declared = parseIncidentTime('--declared-at', declared_at, now) ?? new Date(now).toISOString();
  return { declared_at: declared, outage_at: parseIncidentTime('--incident-start', outage_at, now) ?? declared };
}
