/** A measured recovery time with what it covers. Every screen, command and report formats it here. */
import { z } from 'zod';
import { formatMeasured, pluralize } from './wording.ts';
import { ComparisonSummary } from './production-comparison.ts';

/** How much of a real recovery a run carried out. */
export const RunCoverage = z.object({
  /** All but `live` describe a rehearsal. `data` means that it only restored backups. */
  scope: z.enum(['live', 'full', 'data', 'partial']),
  untested_steps: z.int(),
  /** The runbook installs the system from a snapshot. */
  is_rebuild: z.boolean(),
  /** Set for a rehearsal on a sandbox server or cluster. */
  is_remote: z.literal(true).exactOptional(),
  snapshot: z.string().nullable(),
  /** The health check passed, and it expects content instead of only a status. */
  is_content_verified: z.boolean(),
  /** The title of the step at which the system failed. */
  failed_step: z.string().nullable(),
  /** The digest of the steps, targets, backups and health check that were used. */
  procedure: z.string().exactOptional(),
  /** It is not part of that digest, so that the rehearsals of earlier releases still count. */
  depends_on: z.array(z.string()).exactOptional(),
  /** Set once the rebuilt system has been compared with production. */
  comparison: ComparisonSummary.exactOptional(),
});
export type RunCoverage = z.infer<typeof RunCoverage>;

export const RecoveryTime = RunCoverage.extend({ seconds: z.number(), rto_s: z.number().nullable() });
export type RecoveryTime = z.infer<typeof RecoveryTime>;

interface MeasuredRun {
  rto: { achieved_s: number | null; target_s: number | null };
  coverage?: RunCoverage | undefined;
}

/** Returns null for a tabletop exercise, and for a run that has not measured a time. */
export function recoveryTimeOf({ rto, coverage }: MeasuredRun): RecoveryTime | null {
  return rto.achieved_s === null || coverage === undefined
    ? null
    : { ...coverage, seconds: rto.achieved_s, rto_s: rto.target_s };
}

export const isComplete = ({ scope }: RunCoverage): boolean => scope === 'live' || scope === 'full';

/** Such a rehearsal has failed although all of its steps succeeded. A live recovery never fails because of a difference. */
export function hasFailedComparison(coverage: RunCoverage | undefined): boolean {
  return coverage?.scope !== 'live' && coverage?.comparison?.has_failed === true;
}

/** An incomplete rehearsal or a failed comparison gives only a lower bound, so it can miss the RTO but never meet it. */
export function isWithinRto(time: RecoveryTime): boolean | null {
  if (time.rto_s === null) return null;
  if (time.seconds > time.rto_s) return false;
  return isComplete(time) && time.comparison?.has_failed !== true ? true : null;
}

export function describeCoverage({ scope, untested_steps: untested, is_rebuild, is_remote }: RunCoverage): string {
  const skipped = untested === 0 ? '' : `; ${pluralize(untested, 'step', 'steps')} not run as written`;
  if (scope === 'live')
    return is_rebuild
      ? `live rebuild, from the incident start to the cutover${skipped}`
      : 'live recovery, from the incident start';
  if (scope === 'full' && is_remote === true) return 'full rehearsal in a sandbox';
  if (scope === 'full') return is_rebuild ? 'full rehearsal on this laptop' : 'full rehearsal';
  const what = scope === 'data' ? 'data restore only' : 'partial rehearsal';
  return untested === 0 ? what : `${what}; ${pluralize(untested, 'step', 'steps')} not tested`;
}

export const formatRecoveryDuration = ({ seconds, rto_s }: RecoveryTime): string => formatMeasured(seconds, rto_s);

/** Returns text such as `27 s, data restore only; 4 steps not tested`. */
export function formatRecoveryTime(time: RecoveryTime | null): string {
  return time === null ? 'not measured' : `${formatRecoveryDuration(time)}, ${describeCoverage(time)}`;
}
