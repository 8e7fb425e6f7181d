/**
 * The incident start time is initially an estimate. Corrections are appended to the audit log and never replace the
 * original.
 */
import { z } from 'zod';
import { formatUtcDateTime } from './wording.ts';

export const IncidentStartChange = z.object({ was: z.string(), now: z.string(), by: z.string(), reason: z.string() });
export type IncidentStartChange = z.infer<typeof IncidentStartChange>;

/** `at` is when the correction was recorded. */
export const StartCorrection = IncidentStartChange.extend({ at: z.string() });
export type StartCorrection = z.infer<typeof StartCorrection>;

/** `outage_at` is unparsed user input. */
export const StartCorrectionRequest = z.strictObject({
  run: z.string(),
  outage_at: z.string(),
  by: z.string(),
  reason: z.string(),
});
export type StartCorrectionRequest = z.infer<typeof StartCorrectionRequest>;

export function describeStartCorrection({ was, now, by, at, reason }: StartCorrection): string {
  return `from ${formatUtcDateTime(was)} to ${formatUtcDateTime(now)}, by ${by} on ${formatUtcDateTime(at)}: ${reason}`;
}

/** Returns one report table row per correction. */
export function startCorrectionRows(corrections: readonly StartCorrection[] = []): [string, string][] {
  return corrections.map((correction) => ['Incident start corrected', describeStartCorrection(correction)]);
}

/**
 * Returns the original start time. It determines who may approve, so that a correction cannot admit someone who
 * enrolled later.
 */
export function firstIncidentStart(
  current: string | null,
  corrections: readonly StartCorrection[] = [],
): string | null {
  return corrections[0]?.was ?? current;
}
