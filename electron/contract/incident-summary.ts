/**
 * The result of an incident, which the completion screen, the terminal and the report show. Signed reports contain it, so
 * it shares no schema with `IncidentView`, and new fields must be optional.
 */
import { z } from 'zod';
import { Closing, HealthCheckAnswer } from './closing.ts';
import { compareCodeUnits } from './compare-code-units.ts';
import { ChosenRestorePoint, RestoredPoint } from './restore-points.ts';
import { HealthReport } from './health-results.ts';
import { ProductionComparison } from './production-comparison.ts';
import { SiteHandover } from './rebuild.ts';
import { NoteView, type RunView, SiteChange, StepStatus } from './run.ts';
import { Flaw } from './run/conclusion.ts';
import { CreatedRole } from './run/created-roles.ts';
import { Health } from './run/health.ts';
import { isWithinAsStated, type StatedFigure } from './run/stated-loss.ts';
import { ChangedValue, AdHocCommand } from './run/unplanned.ts';
import { SecretRotation } from './secret-rotation.ts';
import { RunStatus } from './vocabulary.ts';
import { FailedTests } from './failed-backup.ts';
import { Finding } from './findings.ts';
import { Provisioning } from './team-scripts.ts';
import { RunResult } from './results.ts';

const Seconds = z.number().nullable();

const Assessment = z.object({
  /** `failed` is a run that reached its end, but which lacks data or left its sandbox behind. */
  result: z.enum(['recovered', 'unverified', 'failed', 'down']),
  /** The result of the system's last run, if that has finished. */
  run_result: RunResult.optional(),
  flaws: z.array(Flaw).optional(),
  /** The downtime was measured, and covers a complete and verified recovery. Otherwise it can miss the RTO, but not meet it. */
  is_timed: z.boolean(),
  /** A rehearsal would have missed the RTO with the upload of a live recovery. */
  is_late_with_upload: z.literal(true).optional(),
  health: Health,
  /** One sentence for each reason why it is not a plain success. It includes `overrides`. */
  warnings: z.array(z.string()),
  overrides: z.array(z.string()),
});
export type Assessment = z.infer<typeof Assessment>;

const IncidentSystem = z.object({
  system: z.string(),
  /** `restored` means that the run succeeded, but neither a step nor a person has confirmed that the system works. */
  state: z.enum(['back', 'partly', 'restored', 'down']),
  said: HealthCheckAnswer.nullable(),
  back_at: z.string().nullable(),
  /** Title of the step that stopped the RTO clock. */
  back_by: z.string().nullable(),
  down_s: Seconds,
  rto_s: Seconds,
  lost_s: Seconds,
  rpo_s: Seconds,
  newest_at: z.string().nullable(),
  /** Who gave `newest_at`, if it was not measured. */
  loss_stated_by: z.string().optional(),
  /** Data loss is measured from the backup time, because the time of the latest row is unknown. */
  is_by_copy: z.boolean(),
  /** A restored backup was taken after the incident started. */
  has_late_copy: z.literal(true).optional(),
  /** It is even dated later than this laptop's clock. */
  has_future_copy: z.literal(true).optional(),
  copies: z.array(ChosenRestorePoint),
  /** Omitted until data is restored or the system is recovered. */
  site: SiteChange.optional(),
  /** It has no run, so its RPO is not known. */
  is_unstarted: z.literal(true).optional(),
  /** It has no data of its own, so it does not count for the data loss. */
  has_no_data: z.literal(true).optional(),
  /** The data and services that its recovery has left out. */
  not_restored: z.array(z.string()).optional(),
  /** Absent in reports from earlier versions. */
  assessment: Assessment.optional(),
});
export type IncidentSystem = z.infer<typeof IncidentSystem>;

const Attempt = z.object({
  run: z.string(),
  system: z.string(),
  title: z.string(),
  state: RunStatus,
  begun_at: z.string(),
  finished_at: z.string().nullable(),
  operators: z.array(z.string()),
  aborted: z.string().nullable(),
  /** Steps that did not succeed on the first attempt. */
  troubles: z.array(
    z.object({ number: z.int(), title: z.string(), end: z.enum(['mended', 'by-hand', 'left', 'failed']) }),
  ),
  interruptions: z.int(),
  changed_values: z.array(ChangedValue),
  commands: z.array(AdHocCommand),
  open_warnings: z.array(z.string()).optional(),
  /** The following fields are absent in reports from earlier versions. */
  site: SiteChange.optional(),
  steps: z
    .array(
      z.object({
        number: z.int(),
        title: z.string(),
        state: StepStatus,
        started_at: z.string().nullable(),
        finished_at: z.string().nullable(),
        reason: z.string().optional(),
      }),
    )
    .optional(),
  /** Failures, approvals and notifications, oldest first. */
  key_events: z.array(z.object({ at: z.string(), text: z.string() })).optional(),
  warnings: z.array(z.string()).optional(),
  notes: z.array(NoteView).optional(),
  restored: z.array(RestoredPoint).optional(),
  /** Only in a rehearsal. */
  untested_steps: z.int().optional(),
  comparison: ProductionComparison.optional(),
  health_checks: HealthReport.optional(),
  findings: z.array(Finding).optional(),
  /** When a rebuild had been compared with production, and when its cutover was confirmed. Since 0.4.0. */
  rebuilt_at: z.string().optional(),
  cutover_at: z.string().optional(),
  /** What a rebuild left to be done. */
  dns: SiteHandover.shape.dns.optional(),
  old_address_lists: z.array(z.object({ title: z.string(), lines: z.array(z.string()) })).optional(),
  action_items: z.array(z.string()).optional(),
});
export type Attempt = z.infer<typeof Attempt>;

/** Returns the last attempt of each system. */
export const listLastAttempts = (attempts: readonly Attempt[]): Attempt[] =>
  attempts.filter((attempt) => attempts.findLast(({ system }) => system === attempt.system) === attempt);

const OpenActionItem = z.object({
  system: z.string(),
  title: z.string(),
  owner: z.string().nullable(),
  due: z.string().nullable(),
  /** It covers entries of `rotation`. */
  is_rotation: z.boolean(),
});
export type OpenActionItem = z.infer<typeof OpenActionItem>;

/** The part of the summary that does not come from the runs. */
const IncidentFacts = z.object({
  id: z.string(),
  title: z.string(),
  is_rehearsal: z.boolean(),
  outage_at: z.string(),
  closed: z.object({ by: z.string(), at: z.string(), reason: z.string().nullable() }).nullable(),
  what: z.string(),
  is_attack: z.boolean(),
  restore_point: z.string().nullable(),
  /** What the restore tests had found when the recovery started. */
  tampering: z
    .object({ first_sign_at: z.string(), signs: z.array(z.string()), last_clean: z.string().nullable() })
    .nullable(),
  failed_tests: FailedTests.optional(),
  provisioning: z.array(Provisioning).optional(),
  /** In recovery order. `after` names systems. */
  members: z.array(z.object({ system: z.string(), after: z.array(z.string()), rto_s: z.number().nullable() })),
  critical: z.array(
    z.object({ system: z.string(), from: z.string(), to: z.string(), measured: z.boolean(), why: z.string() }),
  ),
  /** The open action items of all its runs. */
  action_items: z.array(OpenActionItem),
  rotation: SecretRotation,
  /** Where key shares were used. `what` is the kit's number, the key's id, or what was written to the file. */
  share_uses: z
    .array(
      z.object({
        use: z.enum(['kit', 'run', 'file']),
        what: z.string(),
        at: z.string(),
        by: z.string().optional(),
        holders: z.array(z.string()),
      }),
    )
    .optional(),
  /** The list "Return to normal". */
  normal: z
    .array(z.object({ kind: z.string(), title: z.string(), detail: z.string(), is_done: z.boolean() }))
    .optional(),
});
export type IncidentFacts = z.infer<typeof IncidentFacts>;

export const IncidentSummary = z.object({
  since: z.string(),
  what: z.string(),
  systems: z.array(IncidentSystem),
  /** Oldest first. */
  attempts: z.array(Attempt),
  closing: Closing.nullable(),
  /** Roles that a restore created in any attempt. Omitted if there are none. */
  roles_to_mend: z.array(CreatedRole.extend({ system: z.string().optional() })).optional(),
  /** Where the restores preserved the data that they replaced. Omitted if nothing was replaced. */
  replaced: z.array(z.string()).optional(),
  /** Absent in the report of an imported run, and in reports from earlier versions. */
  incident: IncidentFacts.optional(),
});
export type IncidentSummary = z.infer<typeof IncidentSummary>;

/** Sorts the runs of an incident, oldest first. The last one carries the incident's report. */
export function orderAttempts(runs: readonly RunView[]): RunView[] {
  return runs.toSorted((a, b) => compareCodeUnits(a.begun_at ?? '', b.begun_at ?? '') || compareCodeUnits(a.id, b.id));
}

const isWithin = (value: number | null, target: number | null): boolean | null =>
  value === null || target === null ? null : value <= target;

export function metRto({ down_s, rto_s, state, assessment }: IncidentSystem): boolean | null {
  if (assessment?.is_late_with_upload === true) return false;
  const isInTime = isWithin(down_s, rto_s);
  return isInTime === true && (state === 'partly' || assessment?.is_timed === false) ? null : isInTime;
}

/** A step can bring a system back although one of its checks has failed. */
export function confirmedStateOf({ state, assessment }: IncidentSystem): IncidentSystem['state'] {
  return state === 'back' && assessment !== undefined && assessment.result !== 'recovered' ? 'restored' : state;
}

export const lossOf = ({ lost_s, rpo_s, loss_stated_by }: IncidentSystem): StatedFigure => ({
  achieved_s: lost_s,
  target_s: rpo_s,
  stated_by: loss_stated_by,
});

export const metRpo = (system: IncidentSystem): boolean | null =>
  isWithinAsStated(lossOf(system)) ? null : isWithin(system.lost_s, system.rpo_s);

export const hasData = ({ has_no_data }: IncidentSystem): boolean => has_no_data !== true;
