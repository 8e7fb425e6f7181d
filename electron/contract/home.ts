/** The overview of all systems that the Home screen shows. */
import { z } from 'zod';
import { ServerStatus } from './not-protected.ts';
import { IncidentView } from './incident-view.ts';
import { RunSummary } from './run/summary.ts';
import { ExerciseKind, ActionItemStatus, VerificationLevel } from './vocabulary.ts';
import { RansomwareAlarm } from './comparison.ts';
import { Fix, Prerequisites, SystemVerdict } from './prerequisites.ts';
import { PlanStatus } from './recovery-plan.ts';
import { RecoveryTime } from './recovery-time.ts';
import { SourceKind } from './system.ts';
import { Suspicion } from './suspicion.ts';
import { KitStatus } from './kit.ts';
import { TransferForecast } from './transfer-forecast.ts';
import { DiskSpace } from './disk-space.ts';
import { NightlyServerStatus } from './nightly-server.ts';
import { RecoveryMap } from './recovery-map.ts';
import { Finding } from './findings.ts';
import { PlanOnly } from './plan-only.ts';
import { Use } from './uses.ts';
import { StandbyStatus } from './standby.ts';

const ExerciseEntry = z.object({
  run: z.string().nullable(),
  title: z.string(),
  kind: z.string(),
  at: z.string(),
  rto_s: z.number().nullable(),
  rto_target_s: z.number().nullable(),
  rpo_s: z.number().nullable(),
  rpo_target_s: z.number().nullable(),
  status: z.string(),
});

export const SystemRow = z.object({
  system: z.string(),
  /** How sentences name it. */
  name: z.string().optional(),
  /** Title from the system file, or else the title of the system's first runbook. */
  title: z.string(),
  /** Where its snapshots come from, or null if it has none. */
  source: SourceKind.nullable(),
  /** The systems that must be running before it is recovered, as its system file lists them. */
  depends_on: z.array(z.string()),
  /** Its server or cluster. */
  site: z.string().nullable(),
  /** When a full rehearsal or a live rebuild last passed. */
  rehearsed_at: z.string().nullable(),
  /** `rehearsed_at` is the time of a live recovery. */
  was_live: z.boolean().optional(),
  /** Set if the results are those of the nightly server, because they are newer than this laptop's. */
  tested_by: z.object({ host: z.string(), at: z.string() }).optional(),
  /** Worst first. The verdict and the prerequisites follow from them. */
  findings: z.array(Finding),
  verdict: SystemVerdict,
  prerequisites: Prerequisites,
  /** Set if the system is only a plan. Its rehearsals are then shown in place of the prerequisites. */
  plan_only: PlanOnly.optional(),
  /** Null if the system is ready or down. */
  fix: Fix.nullable(),
  /** The verdict as text. `because` gives the reason in one or two sentences. */
  answer: z.string(),
  because: z.string(),
  /** The system is down although its incident is closed. It stays down until it is recovered or marked as up. */
  is_left_down: z.literal(true).optional(),
  /** The latest test of one of its backups found signs of ransomware. */
  ransomware: RansomwareAlarm.optional(),
  /** Set for every system on a host whose backups show signs of ransomware, until it is recovered. */
  suspicion: Suspicion.optional(),
  /** The recovery time that every screen shows. */
  recovery_time: RecoveryTime.nullable(),
  standby: StandbyStatus.optional(),
  /** Absent if a recovery sends nothing to another machine. */
  transfer: TransferForecast.optional(),
  /** Absent if it restores nothing. */
  disk_space: DiskSpace.optional(),
  rto_s: z.number().nullable(),
  /** Age of the latest verified recovery point. With several backups, the oldest of these is used. */
  lost_s: z.number().nullable(),
  rpo_s: z.number().nullable(),
  runbooks: z.array(z.string()),
  /** The runbook that rebuilds the system, or else the first one. */
  main_runbook: z.string(),
  checked: z.boolean(), // whether any of its checks has ever run
  backup: z.object({ level: VerificationLevel.nullable(), at: z.string().nullable(), summary: z.string() }).nullable(),
  key: z.object({ level: z.string(), at: z.string().nullable() }).nullable(),
  last_drill: ExerciseEntry.nullable(), // latest measured recovery; never a tabletop exercise
  next_due: z.object({ title: z.string(), at: z.string(), overdue_days: z.int(), runbook: z.string() }).nullable(),
});
export type SystemRow = z.infer<typeof SystemRow>;

/** What was added to this laptop, but belongs to no system because it cannot be read. */
export const UnloadedRunbooks = z.object({
  /** The number of runbooks that have errors. */
  invalid_runbooks: z.int(),
  /** Added files and folders that are gone, for example with an unmounted drive. */
  missing_paths: z.array(z.object({ path: z.string(), added_from: z.string() })),
});
export type UnloadedRunbooks = z.infer<typeof UnloadedRunbooks>;

const NormalProgress = z.object({ incident: z.string(), done: z.int(), total: z.int() });
export type NormalProgress = z.infer<typeof NormalProgress>;

export const describeProgress = ({ done, total }: NormalProgress): string =>
  `Return to normal: ${done} of ${total} done`;

export const HomeView = z.object({
  headline: z.string(),
  detail: z.string(),
  /** When a backup of the user's own systems last passed or failed a test, here or on the nightly server. Absent if none has. */
  last_tested: z.object({ at: z.string(), has_timer: z.boolean() }).optional(),
  /** The warning that this laptop's clock may be wrong. */
  wrong_clock: z.string().optional(),
  /** Progress of the initial setup tasks. The remaining ones are derived from `systems`. */
  setup: z.object({
    is_key_locked: z.boolean().optional(), // the device key
    /** The recovery key that opens the kit, and why its shares may not. Absent if it is not on paper. */
    kit_key: z.object({ key: z.string(), doubt: z.string().nullable() }).optional(),
  }),
  kit_status: KitStatus.optional(),
  nightly_server: NightlyServerStatus.optional(),
  systems: z.array(SystemRow), // the user's own systems, without the examples
  /** The findings of those systems and their servers, with each cause once. `findings` has the action items. */
  all_findings: z.array(Finding),
  /** What the recovery of those systems needs. */
  map: RecoveryMap.optional(),
  /** The scanned servers of those systems, with what else runs there. */
  servers: z.array(ServerStatus).optional(),
  /** Whether the printed recovery plan is current. */
  plan: PlanStatus.optional(),
  ...UnloadedRunbooks.partial().shape,
  /** The uses that have not been started on this laptop, in the order in which they are proposed. */
  unstarted_uses: z.array(Use),
  /** The demo is not a system. `run` is its last completed one. Windows has no shell for its restore. */
  demo: z.object({ run: z.string().nullable(), is_supported: z.boolean() }),
  examples: z.object({
    hidden: z.boolean(),
    all: z.array(z.object({ system: z.string(), runbooks: z.array(z.string()) })),
    systems: z.array(SystemRow), // empty while the examples are hidden
  }),
  dead: z.array(z.string()), // services marked as down
  drills: z.array(
    z.object({
      title: z.string(),
      runbook: z.string(),
      kind: ExerciseKind.optional(),
      at: z.string(),
      overdue_days: z.int(),
    }),
  ),
  findings: z.array(
    z.object({
      id: z.string(),
      title: z.string(),
      runbook: z.string(),
      due: z.string().nullable(),
      severity: z.string(),
      status: ActionItemStatus,
      overdue_days: z.int(),
    }),
  ), // open items, sorted by date
  /** The recoveries that have not returned to normal, latest first. Absent if there are none. */
  normal: z.array(NormalProgress).optional(),
  open_runs: z.array(RunSummary), // live runs first, then latest first
  incidents: z.array(IncidentView).optional(), // open incidents: live ones first, then latest first
});
export type HomeView = z.infer<typeof HomeView>;

/**
 * Returns the item that Home shows and opens first. Incidents take priority over runs, but live work always comes
 * before an exercise.
 */
export function mostUrgentWork<I extends { mode: string }, R extends { mode: string }>(
  incident: I | undefined,
  run: R | undefined,
): { incident: I } | { run: R } | null {
  if (incident !== undefined && (incident.mode === 'live' || run?.mode !== 'live')) return { incident };
  return run === undefined ? null : { run };
}

/**
 * The first event that the engine pushes to every page. `home` is null if it could not be built; call `home.view` for
 * the error.
 */
export const Greeting = z.object({ event: z.literal('greeting'), home: HomeView.nullable() });
export type Greeting = z.infer<typeof Greeting>;
