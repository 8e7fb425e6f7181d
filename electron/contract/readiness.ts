/** What readiness says: the outcome of each check and the state of a runbook. */
import { z } from 'zod';
import { UnavailableDependency } from './outage.ts';
import { Id } from './scalars.ts';
import { ReadinessState } from './vocabulary.ts';

/** The id of a check; of a called runbook's check, `CALL/CHECK`. */
const CheckPath = z.string();

export const CheckOutcome = z.enum(['pass', 'warn', 'fail', 'unknown', 'overridden']);
export type CheckOutcome = z.infer<typeof CheckOutcome>;

/** Machine-readable proof behind an outcome. Numbers are integers; for a backup: level, path, sha256, size, age_s, … */
export const Evidence = z.record(z.string(), z.json());
export type Evidence = z.infer<typeof Evidence>;

/** What a backup suffers from, in one word. */
export const BackupFault = z.enum([
  'missing',
  'deleted',
  'empty',
  'cut-off',
  'damaged',
  'wrong-key',
  'wrong-content',
  'ransomware',
  'too-old',
  'archived',
  'unproven', // nothing was found wrong with it, but what would prove the level is not there, such as its checksum
]);
export type BackupFault = z.infer<typeof BackupFault>;

/** What one probe found; a check adds its identity and its age. */
export const ProbeResult = z.object({
  outcome: z.enum(['pass', 'warn', 'fail', 'unknown']),
  summary: z.string(),
  evidence: Evidence,
});
export type ProbeResult = z.infer<typeof ProbeResult>;

/** One check with its last result; `checked_at` is null when what it looks at was never checked. */
export const CheckResult = z.object({
  id: CheckPath,
  /** Of a called runbook's check: the id of that runbook. */
  runbook: Id.optional(),
  title: z.string(),
  kind: z.string(),
  severity: z.enum(['blocker', 'warning']),
  outcome: CheckOutcome,
  expired: z.boolean(),
  summary: z.string(),
  evidence: Evidence,
  checked_at: z.string().nullable(),
  expires_at: z.string().nullable(),
  duration_ms: z.int().nullable(),
  remedy: z.string().nullable(),
  suspects: z.array(Id), // of a failed check the most likely first, else as the author has them
  override: z.object({ by: z.string(), reason: z.string(), at: z.string() }).nullable(),
});
export type CheckResult = z.infer<typeof CheckResult>;

/** A program that steps of a live run start, and that is not on this laptop. */
export const MissingProgram = z.object({ program: z.string(), steps: z.array(z.string()) });
export type MissingProgram = z.infer<typeof MissingProgram>;

export const ReadinessReport = z.object({
  runbook: z.object({ id: z.string(), sha256: z.string() }),
  /** The values that it was judged with, where any were given. */
  params: z.record(z.string(), z.string()).optional(),
  state: ReadinessState,
  checks: z.array(CheckResult),
  dependencies: z.array(UnavailableDependency), // what it depends on and is down
  missing_runbooks: z.array(Id).optional(), // it calls them, and they are not there or have errors
  missing_programs: z.array(MissingProgram).optional(), // where they were looked for: by the command "ready"
  warnings: z.array(z.string()), // stale review, missing RTO, untested drill …
});
export type ReadinessReport = z.infer<typeof ReadinessReport>;

/** What a running check says while it works. */
export const CheckProgress = z.object({
  runbook: z.string(),
  check: CheckPath,
  doing: z.string(), // "reading ampora.dump"
  done: z.number().optional(), // in `unit`
  total: z.number().optional(),
  unit: z.enum(['bytes', 'items']).optional(),
  eta_s: z.number().optional(),
});
export type CheckProgress = z.infer<typeof CheckProgress>;
