/**
 * Follow-up to a run: the debrief and the action items. Each change is a separate event with a named author. Later
 * events correct earlier ones but never erase them.
 */
import { z } from 'zod';
import { Severity, ReportLine } from './report-facts.ts';
import { Day, Id } from './scalars.ts';
import { ActionItemStatus } from './vocabulary.ts';

const Words = z
  .string()
  .trim()
  .min(1)
  .max(20_000)
  .regex(/^(?:\P{Cc}|[\n\r\t])*$/u, 'control characters are not allowed');

/** Debrief notes taken at the end of a run. At least one field is required. */
export const HotWash = z.strictObject({
  planned: Words.optional(),
  happened: Words.optional(),
  went_well: Words.optional(),
  went_badly: Words.optional(),
  why: Words.optional(),
});
export type HotWash = z.infer<typeof HotWash>;
export const HOT_WASH_QUESTIONS: Readonly<Record<keyof HotWash, string>> = {
  planned: 'What was planned',
  happened: 'What happened',
  went_well: 'What went well',
  went_badly: 'What went wrong',
  why: 'Why it happened',
};
export const HOT_WASH_PARTS = HotWash.keyof().options;

/** The latest version of the debrief. `earlier` is the number of previous versions. */
export const RecordedHotWash = z.object({ said: HotWash, by: z.string(), at: z.string(), earlier: z.int() });
export type RecordedHotWash = z.infer<typeof RecordedHotWash>;

/** Editable fields of an action item. Null clears a field. */
const FIELDS = {
  title: ReportLine,
  description: ReportLine.nullable(),
  severity: Severity,
  root_cause: ReportLine.nullable(),
  action: ReportLine.nullable(),
  owner: ReportLine.nullable(),
  due: Day.nullable(),
  status: ActionItemStatus,
  retest_drill: ReportLine.nullable(), // title of the exercise that will retest it
  retest_run: z.string().nullable(), // id of the run that retested it
};
export const ActionItemPatch = z.strictObject(FIELDS).partial();
export type ActionItemPatch = z.infer<typeof ActionItemPatch>;
export type ActionItemField = keyof ActionItemPatch;
export const ACTION_ITEM_FIELDS = ActionItemPatch.keyof().options;

/** One update to an action item. The first update is the one that created it. */
export const ActionItemChange = z.object({
  at: z.string(),
  by: z.string(),
  reason: z.string().nullable(),
  without_retest: z.string().nullable(),
  fields: z.array(z.object({ field: z.string(), was: z.string().nullable(), now: z.string().nullable() })),
});
export type ActionItemChange = z.infer<typeof ActionItemChange>;

/**
 * Current state of an action item. `source` is its origin: raised directly, entered in a report, or listed as a gap in
 * the runbook.
 */
export const ActionItem = z.object({
  ...FIELDS,
  severity: Severity.nullable(),
  id: Id,
  runbook: z.string(),
  run: z.string().nullable(),
  source: z.enum(['raised', 'report', 'runbook']),
  raised_by: z.string().nullable(),
  raised_at: z.string().nullable(),
  closed: z.boolean(),
  overdue_days: z.int(), // 0 if not overdue
  history: z.array(ActionItemChange),
});
export type ActionItem = z.infer<typeof ActionItem>;

/** Action items sorted by due date, most overdue first. Items without a due date follow, and closed items come last. */
export const ImprovementPlan = z.object({ findings: z.array(ActionItem), open: z.int(), overdue: z.int() });
export type ImprovementPlan = z.infer<typeof ImprovementPlan>;

export const NewActionItem = ActionItemPatch.omit({ status: true, retest_run: true })
  .extend({
    title: ReportLine,
    severity: Severity,
    id: Id.optional(),
    runbook: z.string().optional(),
    run: z.string().optional(),
    by: z.string().min(1),
  })
  .strict();
export type NewActionItem = z.infer<typeof NewActionItem>;

/** `id` is the action item id, or RUNBOOK/ID if two runbooks use the same id. */
export const ActionItemCorrection = z.strictObject({
  id: z.string(),
  by: z.string().min(1),
  reason: z.string(),
  set: ActionItemPatch,
  without_retest: z.string().optional(),
});
export type ActionItemCorrection = z.infer<typeof ActionItemCorrection>;

/** Returns text such as `12 days overdue`, `due 2026-12-01` or `no due date`. */
export function describeDueDate({
  due,
  overdue_days,
  closed,
}: Pick<ActionItem, 'due' | 'overdue_days' | 'closed'>): string {
  if (due === null) return 'no due date';
  if (closed || overdue_days === 0) return `due ${due}`;
  return `${overdue_days} ${overdue_days === 1 ? 'day' : 'days'} overdue`;
}

/**
 * Returns true for a gap that the runbook lists, with no due date and no updates. Screens do not count these as open.
 */
export function isKnownGap({ source, history, due, closed }: ActionItem): boolean {
  return source === 'runbook' && history.length === 0 && due === null && !closed;
}
