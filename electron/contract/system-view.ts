/** The view for a system's detail page. */
import { z } from 'zod';
import { HealthReport } from './health-results.ts';
import { CheckResult } from './readiness.ts';
import { ContactBook } from './comms.ts';
import { SystemRow } from './home.ts';
import { Keeper, PaperAlone } from './paper-alone.ts';
import { SignatureState } from './runbook.ts';
import { Prerequisite } from './prerequisites.ts';
import { RefreshResult, SnapshotCertificate, SnapshotChange, SnapshotFile, SnapshotImage } from './snapshot.ts';
import { SystemComparisons } from './production-comparison.ts';
import { FindingDecision } from './findings.ts';
import { StorageView } from './storage-view.ts';

/** `no-copy` means that the check found no backup, or none that was recent enough. */
export const NightlyRunState = z.enum(['proven', 'suspect', 'failed', 'no-copy', 'untried']);
export type NightlyRunState = z.infer<typeof NightlyRunState>;

export const BackupHistory = z.object({
  runbook: z.string(),
  check: z.string(),
  title: z.string(),
  at: z.string(),
  /** If true, the age of the full backup is not compared with the RPO. */
  has_wal_archive: z.boolean().optional(),
  proven_copy_at: z.string().nullable(),
  /** Oldest first, ending with today. */
  nights: z.array(
    z.object({
      day: z.string(),
      state: NightlyRunState,
      size: z.number().nullable(),
      /** Total across all databases. `item` is the unit, such as `row`. */
      rows: z.object({ count: z.number(), item: z.string() }).nullable(),
      summary: z.string(),
      proof: z.string().nullable(),
    }),
  ),
});
export type BackupHistory = z.infer<typeof BackupHistory>;

export const SystemTarget = z.object({
  name: z.string(),
  title: z.string(),
  /** The editable fields. `name` is the parameter name that a live run uses for the field. */
  fields: z.array(z.object({ name: z.string(), label: z.string(), value: z.string() })),
});
export type SystemTarget = z.infer<typeof SystemTarget>;

export const SnapshotView = z.object({
  id: z.string(),
  taken_at: z.string(),
  /** When it last matched production. Null if it was read from a local file. */
  confirmed_at: z.string().nullable(),
  /** How production differs from it. */
  drift: z.array(SnapshotChange),
  /** How it differs from the previous snapshot. */
  changes: z.array(SnapshotChange),
  certificates: z.array(
    SnapshotCertificate.pick({ path: true, key_path: true, key_matches: true }).extend({
      names: z.string(),
      issuer: z.string(),
      expires_at: z.string().nullable(),
    }),
  ),
  images: z.array(SnapshotImage.extend({ workloads: z.array(z.string()) })),
  files: z.array(SnapshotFile),
  /** What a new server or cluster must provide. */
  requirements: z.array(z.object({ label: z.string(), value: z.string() })),
});
export type SnapshotView = z.infer<typeof SnapshotView>;

/** The `result` of a row is that of `tested`. */
export const SystemHealth = HealthReport.extend({
  /** The last rehearsal or recovery that ran today's list. */
  tested: z.object({ at: z.string(), is_live: z.boolean() }).optional(),
});
export type SystemHealth = z.infer<typeof SystemHealth>;

export const SystemView = z.object({
  row: SystemRow,
  /** The checks that count under the five prerequisites. */
  checks: z.array(z.object({ runbook: z.string(), id: z.string(), kind: z.string(), prerequisite: Prerequisite })),
  /** The required checks that failed or must run. `shared_by` has all runbooks for which the same result counts. */
  open_checks: z.array(z.object({ runbook: z.string(), shared_by: z.array(z.string()), check: CheckResult })),
  snapshot: SnapshotView.nullable(),
  /** Only a whole server has it. */
  storage: StorageView.optional(),
  comparisons: SystemComparisons,
  /** Absent if it has none. */
  health_checks: SystemHealth.optional(),
  has_system_file: z.boolean(),
  /** Null if it is rehearsed on this laptop. Absent if it cannot be rehearsed on a server. */
  sandbox_server: z.string().nullish(),
  /** It is a whole server, or has that server's standby. */
  can_have_standby: z.boolean().optional(),
  /** The reasons that the system file gives. */
  not_needed: z.partialRecord(Prerequisite, z.string()),
  backups: z.array(BackupHistory),
  places: z.array(SystemTarget),
  contacts: z.array(ContactBook),
  /** Audiences that have no contact list, each with the addresses that the runbook gives. */
  notify: z.array(z.string()),
  /** `escrow` is the key's id in the register. */
  keys: z.array(z.object({ title: z.string(), sources: z.array(z.string()), escrow: z.string().nullable() })),
  runbooks: z.array(
    z.object({ id: z.string(), title: z.string(), steps: z.int(), path: z.string(), signature: SignatureState }),
  ),
  /** The rehearsal interval, in a format that `SystemEdit` accepts. */
  drill_every: z.string().nullable(),
  /** Why the system's files cannot be edited here. */
  fixed: z.string().nullable(),
});
export type SystemView = z.infer<typeof SystemView>;

export const SYSTEM_METHODS = {
  'system.view': { params: z.strictObject({ system: z.string() }), result: SystemView },
  'system.paper-alone': { params: z.strictObject({ system: z.string() }), result: PaperAlone },
  'system.secret-kept': {
    params: z.strictObject({
      system: z.string(),
      secret: z.string(),
      kept: z.array(Keeper).max(20),
      by: z.string().min(1),
    }),
    result: z.object({}),
  },
  /** `result` is null if the refresh was stopped. */
  'system.refresh': {
    params: z.strictObject({ system: z.string() }),
    result: z.object({ result: RefreshResult.nullable() }),
  },
  'findings.decide': { params: FindingDecision, result: z.object({}) },
} as const;
