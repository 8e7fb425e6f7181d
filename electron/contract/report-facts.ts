/**
 * Report details that cannot be measured and must be entered by a person. They are entered after the run and journaled
 * as `report.completed`. A later entry corrects an earlier one but never erases it.
 */
import { z } from 'zod';
import { Id } from './scalars.ts';
import { TypedDay, TypedTimestamp } from './typed-time.ts';

export const Severity = z.enum(['critical', 'high', 'medium', 'low']);
export const RecoveryTrigger = z.enum(['incident', 'scheduled', 'change']);
/** The declared type of a run, if its mode alone does not determine it. */
export const DeclaredRunType = z.enum(['restore test', 'escrow verification']);
export const ReportRole = z.enum([
  'operator',
  'approver',
  'witness',
  'facilitator',
  'participant',
  'compliance officer',
  'observer',
]);
export type ReportRole = z.infer<typeof ReportRole>;

export const MAX_LINE_LENGTH = 500;

/** A single line of report text. */
export const ReportLine = z
  .string()
  .trim()
  .min(1)
  .max(MAX_LINE_LENGTH)
  .regex(/^\P{Cc}*$/u, 'expected a single line without control characters');
const Lines = z.array(ReportLine).max(100);
const When = TypedTimestamp;

export const ReportActionItem = z.object({
  id: z.string(),
  title: z.string(),
  description: z.string().nullable(),
  severity: z.string().nullable(),
  root_cause: z.string().nullable(),
  action: z.string().nullable(),
  owner: z.string().nullable(),
  due: z.string().nullable(),
  status: z.string(),
  retest: z.string().nullable(),
});
export type ReportActionItem = z.infer<typeof ReportActionItem>;

const SaidFinding = z.strictObject({
  id: Id,
  title: ReportLine,
  description: ReportLine.optional(),
  severity: Severity.optional(),
  root_cause: ReportLine.optional(),
  action: ReportLine.optional(),
  owner: ReportLine.optional(),
  due: TypedDay.optional(),
  status: ReportLine.optional(),
  retest: ReportLine.optional(),
});

export const ReportFacts = z.strictObject({
  type: z.literal('restore test').optional(), // only for a rehearsal
  severity: Severity.optional(),
  trigger: RecoveryTrigger.optional(),
  quarter: z
    .string()
    .regex(/^\d{4} Q[1-4]$/u, 'expected a quarter such as 2026 Q3')
    .optional(),
  data_classes: Lines.optional(),
  third_parties: Lines.optional(),
  segregation: ReportLine.optional(),
  exclusions: z
    .array(z.strictObject({ what: ReportLine, reason: ReportLine }))
    .max(100)
    .optional(),
  assumptions: Lines.optional(),
  people: z
    .array(
      z.strictObject({
        name: ReportLine,
        part: ReportRole,
        role: ReportLine.optional(),
        organisation: ReportLine.optional(),
        from: When.optional(),
        to: When.optional(),
      }),
    )
    .max(200)
    .optional(),
  declared_by: ReportLine.optional(),
  criterion_met: ReportLine.optional(),
  deactivated_by: ReportLine.optional(),
  deactivated_at: When.optional(),
  reconciliation: z
    .array(z.strictObject({ what: ReportLine, ok: z.boolean(), expected: ReportLine, actual: ReportLine }))
    .max(100)
    .optional(),
  verdict_by: ReportLine.optional(),
  regulator: z
    .strictObject({ authority: ReportLine, at: When, by: ReportLine.optional(), reference: ReportLine.optional() })
    .optional(),
  findings: z.array(SaidFinding).max(200).optional(),
  author: ReportLine.optional(),
  reviewer: ReportLine.optional(),
  retention: ReportLine.optional(),
  next_due: TypedDay.optional(),
});
export type ReportFacts = z.infer<typeof ReportFacts>;
export type ReportFactName = keyof ReportFacts;
export const REPORT_FACT_NAMES = ReportFacts.keyof().options;

/** Maps each fact to its field path in the report. */
export const REPORT_FACT_FIELDS: Readonly<Record<ReportFactName, string>> = {
  type: 'identity.type',
  severity: 'identity.severity',
  trigger: 'identity.trigger',
  quarter: 'identity.quarter',
  data_classes: 'scope.data_classes',
  third_parties: 'scope.third_parties',
  segregation: 'scope.segregation',
  exclusions: 'scope.exclusions',
  assumptions: 'objectives.assumptions',
  people: 'people',
  declared_by: 'activation.declared_by',
  criterion_met: 'activation.criterion_met',
  deactivated_by: 'activation.deactivated_by',
  deactivated_at: 'activation.deactivated_at',
  reconciliation: 'data.reconciliation',
  verdict_by: 'results.verdict_by',
  regulator: 'communications.regulator',
  findings: 'findings',
  author: 'approval.author',
  reviewer: 'approval.reviewer',
  retention: 'approval.retention',
  next_due: 'approval.next_due',
};

/** Who entered a value, and when. */
export const Attribution = z.object({ by: z.string(), at: z.string() });
export type Attribution = z.infer<typeof Attribution>;

/** A correction of a fact. The previous value is preserved. */
export const FactCorrection = z.object({
  field: z.string(),
  was: z.string(),
  now: z.string(),
  by: z.string(),
  at: z.string(),
  reason: z.string().nullable(),
});
export type FactCorrection = z.infer<typeof FactCorrection>;
