/** Readiness results: the outcome of each check and the overall state of a runbook. */
import { z } from 'zod';
import { UnavailableDependency } from './service-status.ts';
import { Id } from './scalars.ts';
import { ReadinessState } from './vocabulary.ts';

/** A check id, or `CALL/CHECK` for a check of a called runbook. */
const CheckPath = z.string();

export const CheckOutcome = z.enum(['pass', 'warn', 'fail', 'unknown', 'overridden']);
export type CheckOutcome = z.infer<typeof CheckOutcome>;

/**
 * Machine-readable evidence for an outcome. Numbers are integers. Backup checks record level, path, sha256, size, age_s
 * and more.
 */
export const Evidence = z.record(z.string(), z.json());
export type Evidence = z.infer<typeof Evidence>;

/** Classifies what is wrong with a backup. */
export const BackupFault = z.enum([
  'missing',
  'deleted',
  'empty',
  'cut-off',
  'damaged',
  'wrong-key',
  'wrong-content',
  'incomplete', // data is known to be missing or changed, but the rest can be restored
  'ransomware',
  'too-old',
  'archived',
  'unproven', // no problem found, but something needed to verify the level is missing, such as a checksum
]);
export type BackupFault = z.infer<typeof BackupFault>;

/** Result of one probe. A check result adds the check's identity and age. */
export const ProbeResult = z.object({
  outcome: z.enum(['pass', 'warn', 'fail', 'unknown']),
  summary: z.string(),
  evidence: Evidence,
});
export type ProbeResult = z.infer<typeof ProbeResult>;

/** A check with its latest result. `checked_at` is null if its subject has never been checked. */
export const CheckResult = z.object({
  id: CheckPath,
  /** For a check of a called runbook, the id of that runbook. */
  runbook: Id.optional(),
  title: z.string(),
  kind: z.string(),
  severity: z.enum(['blocker', 'warning']),
  outcome: CheckOutcome,
  expired: z.boolean(),
  /** The result has expired or is unknown only because this laptop's clock may be wrong. */
  depends_on_clock: z.literal(true).optional(),
  summary: z.string(),
  evidence: Evidence,
  checked_at: z.string().nullable(),
  expires_at: z.string().nullable(),
  duration_ms: z.int().nullable(),
  remedy: z.string().nullable(),
  suspects: z.array(Id), // most likely first if the check failed, otherwise in runbook order
  override: z.object({ by: z.string(), reason: z.string(), at: z.string() }).nullable(),
});
export type CheckResult = z.infer<typeof CheckResult>;

/** A program that a live run needs but that is not installed on this laptop. */
export const MissingProgram = z.object({ program: z.string(), steps: z.array(z.string()) });
export type MissingProgram = z.infer<typeof MissingProgram>;

export const ReadinessReport = z.object({
  runbook: z.object({ id: z.string(), sha256: z.string() }),
  /** The parameters that the checks ran with, if any were given. */
  params: z.record(z.string(), z.string()).optional(),
  state: ReadinessState,
  checks: z.array(CheckResult),
  dependencies: z.array(UnavailableDependency), // dependencies that are down
  missing_runbooks: z.array(Id).optional(), // called runbooks that are missing or invalid
  missing_programs: z.array(MissingProgram).optional(), // only the `ready` command looks for these
  wrong_clock: z.string().optional(), // the warning that this laptop's clock may be wrong; also in `warnings`
  warnings: z.array(z.string()), // such as a stale review, a missing RTO or an untested exercise
});
export type ReadinessReport = z.infer<typeof ReadinessReport>;

/** Progress report from a running check. */
export const CheckProgress = z.object({
  check: CheckPath,
  doing: z.string(), // for example "reading ampora.dump"
  done: z.number().optional(), // measured in `unit`
  total: z.number().optional(),
  unit: z.enum(['bytes', 'items']).optional(),
  eta_s: z.number().optional(),
});
export type CheckProgress = z.infer<typeof CheckProgress>;
