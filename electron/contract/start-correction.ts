/**
 * The incident start time is initially an estimate. Corrections are appended to the audit log and never replace the
 * original.
 */
import { z } from 'zod';
import { formatUtcDateTime } from './wording.ts';

export const OutageTimeChange = z.object({ was: z.string(), now: z.string(), by: z.string(), reason: z.string() });
export type OutageTimeChange = z.infer<typeof OutageTimeChange>;

/** `at` is when the correction was recorded. */
export const OutageCorrection = OutageTimeChange.extend({ at: z.string() });
export type OutageCorrection = z.infer<typeof OutageCorrection>;

/** `outage_at` is unparsed user input. */
export const OutageCorrectionRequest = z.strictObject({
  run: z.string(),
  outage_at: z.string(),
  by: z.string(),
  reason: z.string(),
});
export type OutageCorrectionRequest = z.infer<typeof OutageCorrectionRequest>;

export function describeOutageCorrection({ was, now, by, at, reason }: OutageCorrection): string {
  return `from ${formatUtcDateTime(was)} to ${formatUtcDateTime(now)}, by ${by} on ${formatUtcDateTime(at)}: ${reason}`;
}

/** Returns one report table row per correction. */
export function outageCorrectionRows(corrections: readonly OutageCorrection[] = []): [string, string][] {
  return corrections.map((correction) => ['Incident start corrected', describeOutageCorrection(correction)]);
}

/**
 * Returns the original start time. It determines who may approve, so that a correction cannot admit someone who
 * enrolled later.
 */
export function firstOutageTime(current: string | null, corrections: readonly OutageCorrection[] = []): string | null {
  return corrections[0]?.was ?? current;
}
