/** When an outage began and when it was declared, as a person typed it. */
import { EngineError } from '../../../contract/errors.ts';
import { parseTypedTime, TIME_EXAMPLES } from '../../../contract/typed-time.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';

/** The clock of the person who reported the outage may be ahead of this one by so much. */
const AHEAD_MS = 5 * 60_000;

/**
 * RFC 3339 UTC of a time that a person gave; null for none.
 * @throws EngineError `usage` for a text that is no time or could be two, and for one that is still to come
 */
export function parseIncidentTime(name: string, text: string | undefined, now: number): string | null {
  if (text === undefined) return null;
  const read = parseTypedTime(text, now);
  if ('problem' in read) throw new EngineError('usage', `${name}: ${read.problem}.`, { hint: TIME_EXAMPLES });
  const instant = new Date(read.at);
  if (instant.getTime() > now + AHEAD_MS)
    throw new EngineError(
      'usage',
      `${name}: ${formatUtcDateTime(instant.toISOString())} is in the future; this laptop's clock says ${formatUtcDateTime(new Date(now).toISOString())}.`,
      { hint: 'Correct the time, or the clock of this laptop.' },
    );
  return instant.toISOString();
}

/** The declaration counts from now where nobody says, the outage from the declaration. EngineError as `parseIncidentTime`. */
export function parseIncidentTimes(
  { declared_at, outage_at }: { declared_at?: string | undefined; outage_at?: string | undefined },
  now: number,
): { declared_at: string; outage_at: string } {
  const declared = parseIncidentTime('--declared-at', declared_at, now) ?? new Date(now).toISOString();
  return { declared_at: declared, outage_at: parseIncidentTime('--outage-at', outage_at, now) ?? declared };
}
