/** Lists the recovery tests in a period alongside the requirements that call for them. It does not claim compliance. */
import { z } from 'zod';
import { Day } from './scalars.ts';
import { Grade } from './results.ts';

/** `recovery` is a rehearsal or a live run. `key` is a verification of a recovery key. */
export const TestKind = z.enum(['restore', 'recovery', 'exercise', 'key']);
export type TestKind = z.infer<typeof TestKind>;

export const RecordedTest = z.object({
  kind: TestKind,
  system: z.string(),
  /**
   * The systems that a scenario covered, or that share a backup. `system` then lists all of them. Empty if the test
   * belongs to no system.
   */
  systems: z.array(z.string()).optional(),
  /** The backup, runbook or key that was tested. Only a later test of the same subject resolves a failure. */
  subject: z.string(),
  title: z.string(),
  at: z.string(),
  by: z.string(),
  result: Grade,
  detail: z.string(),
  /** Reference to the entry in the audit log. */
  reference: z.string(),
  /** The ID of the run or restore test, which has a report of its own. */
  run: z.string().optional(),
  restore_test: z.string().optional(),
  /** The audit log entry with the result of a backup check. */
  check_entry: z.int().optional(),
  /** Set for the backup check of a runbook, which the nightly run repeats. */
  is_check: z.literal(true).optional(),
  /** Set for a verification of a key that people have signed. */
  is_ceremony: z.literal(true).optional(),
  not_counted: z
    .enum(['example', 'emulated', 'draft runbook', 'entered in a runbook', 'read, not restored', 'repeated'])
    .nullable(),
});
export type RecordedTest = z.infer<typeof RecordedTest>;

export const Requirement = z.object({ framework: z.string(), clause: z.string(), asks: z.string(), kind: TestKind });
export type Requirement = z.infer<typeof Requirement>;

export const OverdueItem = z.object({
  system: z.string(),
  title: z.string(),
  severity: z.string().nullable(),
  owner: z.string().nullable(),
  due: z.string(),
  /** `RUNBOOK/ID` */
  reference: z.string(),
});
export type OverdueItem = z.infer<typeof OverdueItem>;

/** A calendar year, or the first and last day as typed. The default is the last twelve months. */
export const PeriodRequest = z.strictObject({
  year: z.string().optional(),
  from: z.string().optional(),
  to: z.string().optional(),
});
export type PeriodRequest = z.infer<typeof PeriodRequest>;

export const AnnualSummary = z.object({
  /** Both dates are inclusive and in UTC. */
  from: Day,
  to: Day,
  systems: z.array(z.string()),
  requirements: z.array(Requirement),
  /** Oldest first. */
  tests: z.array(RecordedTest),
  gaps: z.array(z.object({ kind: TestKind, system: z.string(), text: z.string() })),
  /** The action items that were open and past their due date on the last day. */
  overdue: z.array(OverdueItem),
});
export type AnnualSummary = z.infer<typeof AnnualSummary>;
