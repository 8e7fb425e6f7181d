/** Parses the times of an incident and its recovery, as users enter them. */
import { EngineError } from '../../../contract/errors.ts';
import { parsePastTime, TIME_EXAMPLES } from '../../../contract/typed-time.ts';
import { iso } from '../../../contract/wording.ts';

/**
 * Returns the time as RFC 3339 UTC, or null if none was given.
 * @throws EngineError `usage` if the time is invalid, ambiguous or in the future.
 */
export function parseIncidentTime(name: string, text: string | undefined, now: number): string | null {
  if (text === undefined) return null;
  const read = parsePastTime(text, now);
  if ('problem' in read) throw new EngineError('usage', `${name}: ${read.problem}.`, { hint: TIME_EXAMPLES });
  return iso(read.at);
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
