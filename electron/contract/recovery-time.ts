/** A measured recovery time with what it covers. Every screen, command and report formats it here. */
import { z } from 'zod';
import { formatDuration, formatMeasured, joinWithAnd, pluralize } from './wording.ts';
import { HealthRow, HealthSummary } from './health-results.ts';
import { ComparisonSummary } from './production-comparison.ts';
import {
  isDemanding,
  mergeParallel,
  secondsToSend,
  describeSpeed,
  SentData,
  Transfer,
  type TransferForecast,
} from './transfer-forecast.ts';
import { formatLinkSpeed, speedToSend } from './link-speed.ts';
import type { Runbook } from './runbook.ts';
import { WalkSummary } from './run/walk.ts';

/** How much of a real recovery a run carried out. */
export const RunCoverage = z.object({
  /** All but `live` describe a rehearsal. `data` means that it only restored backups. `attended` means that no step was left out, but that the result rests on the answers of people. */
  scope: z.enum(['live', 'full', 'data', 'partial', 'attended']),
  /** Set for an attended rehearsal with steps for people. */
  walk: WalkSummary.exactOptional(),
  untested_steps: z.int(),
  /** What a rehearsal has left out without becoming partial, such as provisioning. Its time lacks those steps. */
  unrehearsed: z.array(z.string()).exactOptional(),
  /** The runbook installs the system from a snapshot. */
  is_rebuild: z.boolean(),
  /** Set for a rehearsal on a sandbox server or cluster. */
  is_remote: z.literal(true).exactOptional(),
  /** The time is that of a failover to the standby, which needs none of the rehearsal's restores. */
  is_failover: z.literal(true).exactOptional(),
  /** Set for the demo of an example. */
  is_demo: z.literal(true).exactOptional(),
  snapshot: z.string().nullable(),
  /** The health check passed, and it expects content instead of only a status. */
  is_content_verified: z.boolean(),
  /** The title of the step at which the system failed. */
  failed_step: z.string().nullable(),
  /** The data and services that the run has left out. Such a run meets neither its RTO nor its RPO. */
  not_restored: z.array(z.string()).exactOptional(),
  /** The target got none of the data and services of a whole server, so the system is still down. */
  lacks_server: z.literal(true).exactOptional(),
  /** The digest of the steps, targets, backups and health check that were used. */
  procedure: z.string().exactOptional(),
  /** It is not part of that digest, so that the rehearsals of earlier releases still count. */
  depends_on: z.array(z.string()).exactOptional(),
  /** Set once the rebuilt system has been compared with production. */
  comparison: ComparisonSummary.exactOptional(),
  /** Set once a step has run health checks. */
  health: HealthSummary.exactOptional(),
  /** The rows of those steps, in the audit log. */
  health_reports: z.array(ComparisonSummary.shape.blob).exactOptional(),
  /** The rows that no step has recorded, such as those of the checks that a rehearsal leaves out. */
  implied_health: z.array(HealthRow.omit({ production: true })).exactOptional(),
  /** Set if a live recovery must send data that the measured time may not cover. */
  transfer: Transfer.exactOptional(),
  sent: z.array(SentData).exactOptional(),
  /** The bytes that a rehearsal has sent for each byte of `transfer.unpacked`. */
  packing: z.object({ software: z.number(), data: z.number() }).exactOptional(),
  /** The number of commands of a rehearsal on this laptop. Over a link, each waits for its round trips. */
  commands: z.int().exactOptional(),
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

/** True if the runbook still does what the run has tested. */
export function hasProcedure(
  { system }: Pick<Runbook, 'system'>,
  { procedure, depends_on: rehearsed }: RunCoverage,
): boolean {
  if (procedure === undefined || ![system?.procedure, system?.addressed_procedure].includes(procedure)) return false;
  const declared = system?.definition.depends_on ?? [];
  return (rehearsed ?? declared).toSorted().join() === declared.toSorted().join();
}

/** Such a rehearsal has failed although all of its steps succeeded. A live recovery never fails because of a difference. */
export function hasFailedComparison(coverage: RunCoverage | undefined): boolean {
  return coverage?.scope !== 'live' && coverage?.comparison?.has_failed === true;
}

export const NOT_RESTORED = 'Not restored';

const MAX_NAMED = 6;

export function nameUnrestored(names: readonly string[]): string {
  const rest = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
  return `${names.slice(0, MAX_NAMED).join(', ')}${rest}`;
}

export const describeUnrestored = (names: readonly string[]): string => `${NOT_RESTORED}: ${nameUnrestored(names)}.`;

export const hasUnrestored = (coverage: RunCoverage | undefined): boolean => coverage?.not_restored !== undefined;

export const hasUsedLink = ({ scope, is_remote }: RunCoverage): boolean => scope === 'live' || is_remote === true;

/** On this laptop, the upload is only known to overlap with the longest of the restores. */
export function sendingMs(coverage: RunCoverage): number {
  const { sent = [] } = coverage;
  return hasUsedLink(coverage)
    ? mergeParallel(sent).reduce((sum, { ms }) => sum + ms, 0)
    : Math.max(0, ...sent.map(({ ms }) => ms));
}

export const secondsWithoutTransfer = (time: RecoveryTime): number =>
  Math.max(0, time.seconds - Math.floor(sendingMs(time) / 1000));

/** Returns the recovery time including the upload, as far as the link speed is known. */
export function expectedSeconds(time: RecoveryTime): number {
  const { seconds, transfer, sent } = time;
  if (transfer?.speed == null) return seconds;
  // The run has counted the bytes that no restore test has measured.
  const counted = transfer.is_lower_bound ? (sent ?? []).reduce((sum, { bytes }) => sum + bytes, 0) : 0;
  const upload = secondsToSend(Math.max(transfer.bytes, counted), transfer.speed);
  // A live run of an earlier release includes its upload, but did not record how long that took.
  const rest = time.scope === 'live' && sent === undefined ? 0 : secondsWithoutTransfer(time);
  return Math.max(seconds, upload + rest);
}

export function withRequiredSpeed(
  transfer: Transfer,
  rto_s: number | null,
  time: RecoveryTime | null,
): TransferForecast {
  const left = (rto_s ?? 0) - (time === null ? 0 : secondsWithoutTransfer(time));
  return { ...transfer, required_bits_per_s: speedToSend(transfer.bytes, left) };
}

export function forecastOf(time: RecoveryTime | null): TransferForecast | undefined {
  return time?.transfer && withRequiredSpeed(time.transfer, time.rto_s, time);
}

/** Returns the seconds by which a run has missed its RTO, or would with the upload. Negative if it has time to spare. */
export function secondsOverRto(run: MeasuredRun): number {
  const time = recoveryTimeOf(run);
  return (time === null ? (run.rto.achieved_s ?? 0) : expectedSeconds(time)) - (run.rto.target_s ?? 0);
}

/** Returns the words that follow a verdict on the RTO, to name the link speed that it rests on. */
export function describeLinkCondition(time: RecoveryTime | null): string {
  const { speed, required_bits_per_s: required } = forecastOf(time) ?? {};
  if (speed != null) return ` with the upload at ${describeSpeed(speed)}`;
  const isAssumed = time !== null && isDemanding(required) && isWithinRto(time) === true;
  return isAssumed ? ` with a link of at least ${formatLinkSpeed(required)}` : '';
}

/** A rehearsal with steps left out or a failed comparison gives only a lower bound, so it can miss the RTO but never meet it. */
export function isWithinRto(time: RecoveryTime): boolean | null {
  if (time.rto_s === null) return null;
  if (expectedSeconds(time) > time.rto_s) return false;
  const isUploadUnknown = time.transfer?.speed != null && time.transfer.is_lower_bound && time.sent === undefined;
  if (isUploadUnknown && time.scope !== 'live') return null;
  return isComplete(time) && time.comparison?.has_failed !== true && !hasUnrestored(time) ? true : null;
}

/**
 * `rto.met` only compares the times. A run that is incomplete or unverified can miss its RTO, but never meet it.
 * @param isRecovered The `ok` of its judgement.
 */
export function assessRto(run: MeasuredRun & { rto: { met: boolean | null } }, isRecovered: boolean): boolean | null {
  const time = recoveryTimeOf(run);
  const met = time === null || run.rto.met !== true ? run.rto.met : isWithinRto(time);
  return met === true && !isRecovered ? null : met;
}

function describeAttended({ walk }: RunCoverage): string {
  if (walk?.has_failed === true) return 'failed attended rehearsal';
  const planned = walk?.planned_s ?? 0;
  return `confirmed by people${planned === 0 ? '' : `; includes ${formatDuration(planned)} of planned time`}`;
}

export function describeCoverage(coverage: RunCoverage): string {
  const { scope, untested_steps: untested, is_rebuild, is_remote, is_demo, unrehearsed } = coverage;
  if (is_demo === true) return 'demo on sample data';
  if (coverage.is_failover === true) return 'failover to the standby, from its last refresh';
  if (scope === 'attended') return describeAttended(coverage);
  const skipped = untested === 0 ? '' : `; ${pluralize(untested, 'step', 'steps')} not run as written`;
  if (scope === 'live')
    return is_rebuild
      ? `live rebuild, from the incident start to the cutover${skipped}`
      : 'live recovery, from the incident start';
  const lacking = unrehearsed === undefined ? '' : `; ${joinWithAnd(unrehearsed)} not rehearsed`;
  if (scope === 'full' && is_remote === true) return `full rehearsal in a sandbox${lacking}`;
  if (scope === 'full') return is_rebuild ? `full rehearsal on this laptop${lacking}` : 'full rehearsal';
  const what = scope === 'data' ? 'data restore only' : 'rehearsal with steps left out';
  return untested === 0 ? what : `${what}; ${pluralize(untested, 'step', 'steps')} not tested`;
}

function describeUpload(time: RecoveryTime): string {
  const expected = expectedSeconds(time);
  return expected === time.seconds ? '' : `; ${formatMeasured(expected, time.rto_s)}${describeLinkCondition(time)}`;
}

/** For a table, beside the measured time. Returns null if the upload adds nothing to it. */
export function describeUploadForecast(time: RecoveryTime): string | null {
  const expected = expectedSeconds(time);
  return expected === time.seconds ? null : `${formatMeasured(expected, time.rto_s)} with the upload`;
}

/** For the note below a figure that is shown against its RTO. */
export function describeBasis(time: RecoveryTime): string {
  const condition = time.transfer?.speed === null ? describeLinkCondition(time) : '';
  return `${describeCoverage(time)}${condition === '' ? describeUpload(time) : `; within the RTO${condition}`}`;
}

export const formatRecoveryDuration = ({ seconds, rto_s }: RecoveryTime): string => formatMeasured(seconds, rto_s);

/** Returns text such as `27 s, data restore only; 4 steps not tested`. */
export function formatRecoveryTime(time: RecoveryTime | null): string {
  return time === null
    ? 'not measured'
    : `${formatRecoveryDuration(time)}, ${describeCoverage(time)}${describeUpload(time)}`;
}

/** An incident measures its own downtime, which lacks the upload of a rehearsal. */
export function isLateWithUpload(run: MeasuredRun | null | undefined): boolean {
  return run?.coverage?.transfer?.speed != null && run.rto.target_s !== null && secondsOverRto(run) > 0;
}
