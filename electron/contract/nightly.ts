/** Schemas for the result of a nightly run and for the search for the first bad backup. */
import { z } from 'zod';
import { DatedRestorePoint } from './restore-test.ts';
import { ProbeResult } from './readiness.ts';
import { Timestamp } from './scalars.ts';
import { DAY_MS } from './wording.ts';
import { RansomwareAlarm } from './comparison.ts';
import { Prerequisites, SystemVerdict } from './prerequisites.ts';
import { RefreshResult } from './snapshot.ts';
import { SystemComparisons } from './production-comparison.ts';
import { ServerStatus } from './not-protected.ts';
import { Typed } from './method-shapes.ts';
import { DiskSpace } from './disk-space.ts';
import { Finding } from './findings.ts';
import { StandbyStatus } from './standby.ts';

export const NIGHTLY_RUN_OVERDUE_MS = 2 * DAY_MS;

const Outcome = ProbeResult.shape.outcome;

export const NightlyItem = z.object({
  /** Runbook id, or its path if the runbook cannot be read. */
  runbook: z.string(),
  check: z.string().nullable(),
  copy: z.enum(['newest', 'older']),
  /** The result is for the system's application, which was started on the latest backups. */
  is_application: z.literal(true).optional(),
  outcome: Outcome,
  summary: z.string(),
  /** Summary for external notifications. It contains no data from the backup. */
  brief: z.string(),
  made_at: Timestamp.nullable(),
  /** Latest recoverable point, if there is a WAL archive or a nested dump. */
  recoverable_at: Timestamp.optional(),
  ransomware: RansomwareAlarm.optional(),
  /** It passed its test, but is later than the last clean backup of its host. */
  is_suspect: z.literal(true).optional(),
  duration_ms: z.int().nullable(),
});
export type NightlyItem = z.infer<typeof NightlyItem>;

export const NightlySystem = z.object({
  system: z.string(),
  verdict: SystemVerdict,
  because: z.string(),
  prerequisites: Prerequisites,
  /** Null if the system has no snapshots, or was skipped. */
  refresh: RefreshResult.nullable(),
  /** Null unless a snapshot was due for a rehearsal. `unknown` means that it could not run on this laptop. */
  rehearsal: z.object({ outcome: Outcome, summary: z.string() }).nullable(),
  /** Absent in the results of earlier versions. */
  comparisons: SystemComparisons.optional(),
  disk_space: DiskSpace.optional(),
  standby: StandbyStatus.optional(),
  /** Errors that prevented a check, the rehearsal or the removal of old snapshots. */
  problems: z.array(z.string()),
});
export type NightlySystem = z.infer<typeof NightlySystem>;

/** Something could not be read or checked, so a new fault could go unnoticed. */
export function isUnfinished({ refresh, problems, prerequisites }: NightlySystem): boolean {
  if (refresh === null) return problems.length > 0;
  const isUnchecked = Object.values(prerequisites).some(({ state }) => state === 'not-checked');
  return isUnchecked || refresh.error !== null || refresh.baseline_error !== undefined || problems.length > 0;
}

export const NightlyFinding = Finding.extend({
  /** The previous nightly run did not have it. */
  is_new: z.boolean(),
  /** What it does to the outcome of the run. */
  outcome: Outcome,
});
export type NightlyFinding = z.infer<typeof NightlyFinding>;

export const NightlyResult = z.object({
  outcome: Outcome,
  summary: z.string(),
  host: z.string(),
  ended_at: Timestamp,
  backups: z.array(NightlyItem),
  /** Backups that were not tested, each with the reason: skipped, or tested once here but not covered by a runbook. */
  not_included: z.array(z.string()),
  /** Absent if the run did not finish. */
  systems: z.array(NightlySystem).optional(),
  /** The open findings. Absent if the run did not finish, and in the results of earlier versions. */
  findings: z.array(NightlyFinding).optional(),
  /** What else runs on the systems' servers. Absent if no system is read from a server. */
  servers: z.array(ServerStatus).optional(),
  /** Set on a nightly server that has published its kit. `uploaded_bytes` is before compression. */
  published: z.object({ number: z.int(), uploaded_bytes: z.number() }).optional(),
  /** Recovery keys that are not reliable, or may not decrypt the backups. Absent if there are none. */
  keys: z.array(z.object({ key: z.string(), text: z.string() })).optional(),
});
export type NightlyResult = z.infer<typeof NightlyResult>;

export const ResultDelivery = z.object({
  channel: z.enum(['prometheus', 'mail', 'webhook']),
  /** Null if the delivery succeeded. */
  problem: z.string().nullable(),
});
export type ResultDelivery = z.infer<typeof ResultDelivery>;

export const DryRunResult = z.object({ problems: z.array(z.string()) });

export const WebhookService = z.enum(['healthchecks', 'ntfy', 'slack', 'teams', 'discord', 'json']);
export type WebhookService = z.infer<typeof WebhookService>;

export const WEBHOOK_SERVICE_NAMES: Readonly<Record<WebhookService, string>> = {
  healthchecks: 'Healthchecks',
  ntfy: 'ntfy',
  slack: 'Slack',
  teams: 'Teams',
  discord: 'Discord',
  json: 'Plain JSON',
};

export const TimerSystem = z.enum(['systemd', 'cron', 'launchd', 'task-scheduler']);
export type TimerSystem = z.infer<typeof TimerSystem>;

const NightlySettings = z.strictObject({
  at: z.string().trim(),
  mail: z.string().trim(),
  prometheus: z.string().trim(),
  webhook_service: WebhookService.or(z.literal('')),
});

/** A new value, the one that is already saved, or none. */
const NightlySecret = z.union([Typed, z.literal('keep'), z.null()]);

export const NightlySetup = NightlySettings.extend({
  webhook: NightlySecret,
  passphrase: NightlySecret,
  installs_keys: z.boolean(),
  /** The key of a whole server can read every file, so it needs its own consent. */
  installs_server_keys: z.boolean(),
  role: z.enum(['none', 'read', 'exec']),
  lingers: z.boolean(),
  by: z.string(),
});
export type NightlySetup = z.infer<typeof NightlySetup>;

export const NightlyView = z.object({
  /** Null unless the operating system reports the schedule as active. */
  schedule: z.object({ note: z.string(), warnings: z.array(z.string()) }).nullable(),
  settings: NightlySettings,
  has_webhook: z.boolean(),
  /** Whether the job needs the passphrase of the credential file, and has it. */
  passphrase: z.enum(['not-needed', 'missing', 'saved']),
  /** The systems that are still read with the user's own login. */
  without_key: z.array(z.string()),
  without_server_key: z.array(z.string()),
  without_role: z.array(z.string()),
  /** The scheduler is systemd, and only runs the job while the user is logged in. */
  needs_login: z.boolean(),
});
export type NightlyView = z.infer<typeof NightlyView>;

export const SearchedRestorePoint = z.object({
  copy: DatedRestorePoint,
  outcome: Outcome,
  summary: z.string(),
  proof: z.string(),
  is_cross_check: z.boolean(),
});
export type SearchedRestorePoint = z.infer<typeof SearchedRestorePoint>;

export const RestorePointSearch = z.object({
  /** Whether the backup is currently broken. */
  answer: z.enum(['broken', 'not-broken', 'unknown']),
  summary: z.string(),
  last_good: DatedRestorePoint.nullable(),
  first_bad: DatedRestorePoint.nullable(),
  /** False if a failed backup is older than a good one. True does not imply anything about untested backups. */
  is_monotonic: z.boolean(),
  /** In the order in which they were restored. */
  checked: z.array(SearchedRestorePoint),
  /** Oldest first. */
  not_checked: z.array(z.object({ from: z.string(), to: z.string(), count: z.int() })),
});
export type RestorePointSearch = z.infer<typeof RestorePointSearch>;

export function isVerified(outcome: ProbeResult['outcome'] | undefined): boolean {
  return outcome === 'pass' || outcome === 'warn';
}
