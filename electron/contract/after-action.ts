/**
 * What a run leaves to be done: the debrief at its end, and action items that live on. Each is an event of its own, by somebody
 * named; a later one corrects an earlier one and erases nothing.
 */
import { z } from 'zod';
import { compareCodeUnits } from './compare-code-units.ts';
import { Severity, type ReportActionItem, ReportLine } from './report-facts.ts';
import { Day, Id } from './scalars.ts';
import { ActionItemStatus, ACTION_ITEM_STATUS_LABELS } from './vocabulary.ts';

const Words = z
  .string()
  .trim()
  .min(1)
  .max(20_000)
  .regex(/^(?:\P{Cc}|[\n\r\t])*$/u, 'text without control characters');

/** What is said at the end of a run, while it is fresh. At least one part. */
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
  went_badly: 'What went badly',
  why: 'Why it happened like this',
};
export const HOT_WASH_PARTS = HotWash.keyof().options;

/** As it was said last, with how often before. */
export const RecordedHotWash = z.object({ said: HotWash, by: z.string(), at: z.string(), earlier: z.int() });
export type RecordedHotWash = z.infer<typeof RecordedHotWash>;

/** Fields that can be said of an action item and corrected; null says that it is not so any more. */
const FIELDS = {
  title: ReportLine,
  description: ReportLine.nullable(),
  severity: Severity,
  root_cause: ReportLine.nullable(),
  action: ReportLine.nullable(),
  owner: ReportLine.nullable(),
  due: Day.nullable(),
  status: ActionItemStatus,
  retest_drill: ReportLine.nullable(), // title of the runbook's drill that will retest it
  retest_run: z.string().nullable(), // the run that did
};
export const ActionItemPatch = z.strictObject(FIELDS).partial();
export type ActionItemPatch = z.infer<typeof ActionItemPatch>;
export type ActionItemField = keyof ActionItemPatch;
export const ACTION_ITEM_FIELDS = ActionItemPatch.keyof().options;

/** One word of somebody about an action item; the first is the one that raised it. */
export const ActionItemChange = z.object({
  at: z.string(),
  by: z.string(),
  reason: z.string().nullable(),
  without_retest: z.string().nullable(),
  fields: z.array(z.object({ field: z.string(), was: z.string().nullable(), now: z.string().nullable() })),
});
export type ActionItemChange = z.infer<typeof ActionItemChange>;

/** An action item as it stands. `source`: raised by itself, said in a report, or a gap that the runbook itself names. */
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
  overdue_days: z.int(), // 0 when it is not late
  history: z.array(ActionItemChange),
});
export type ActionItem = z.infer<typeof ActionItem>;

/** By date, the most overdue first; what has no date after those that have one, what is closed at the end. */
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

/** `id`: the action item's, or RUNBOOK/ID where two runbooks have one of that id. */
export const ActionItemCorrection = z.strictObject({
  id: z.string(),
  by: z.string().min(1),
  reason: z.string(),
  set: ActionItemPatch,
  without_retest: z.string().optional(),
});
export type ActionItemCorrection = z.infer<typeof ActionItemCorrection>;

/** Words of a status that was written freely, in a runbook or in a report. */
export function parseActionItemStatus(text: string | undefined): ActionItemStatus {
  const words = (text ?? '').trim().toLowerCase();
  if (/^(?:closed|done|fixed|resolved|verified)$/u.test(words)) return 'done';
  if (/^(?:risk )?accepted$/u.test(words)) return 'accepted';
  return /^(?:in[ -]?work|in[ -]?progress|started|doing)$/u.test(words) ? 'in-work' : 'open';
}

const RANK: readonly (string | null)[] = ['critical', 'high', 'medium', 'low'];

export function compareByDueDate(a: ActionItem, b: ActionItem): number {
  return (
    Number(a.closed) - Number(b.closed) ||
    compareCodeUnits(a.due ?? '9999', b.due ?? '9999') ||
    RANK.indexOf(a.severity) - RANK.indexOf(b.severity) ||
    compareCodeUnits(a.title.toLowerCase(), b.title.toLowerCase()) ||
    // In the order of the keys RUNBOOK/ID, which is that of the files too: "a-b" stands before "a".
    compareCodeUnits(`${a.runbook}/`, `${b.runbook}/`)
  );
}

/** As group 11 of a report holds it. */
export function toReportActionItem(item: ActionItem): ReportActionItem {
  const { id, title, description, severity, root_cause, action, owner, due, status, retest_run, retest_drill } = item;
  const retest = retest_run !== null ? `run ${retest_run}` : retest_drill === null ? null : `planned: ${retest_drill}`;
  return {
    id,
    title,
    description,
    severity,
    root_cause,
    action,
    owner,
    due,
    status: ACTION_ITEM_STATUS_LABELS[status],
    retest,
  };
}

/** `12 days overdue`, `due today`, `due 2026-12-01`, `no date`. */
export function describeDueDate({
  due,
  overdue_days,
  closed,
}: Pick<ActionItem, 'due' | 'overdue_days' | 'closed'>): string {
  if (due === null) return 'no date';
  if (closed || overdue_days === 0) return `due ${due}`;
  return `${overdue_days} ${overdue_days === 1 ? 'day' : 'days'} overdue`;
}

/** Named by the runbook itself, without a date, and nobody has spoken of it. No screen counts it as open. */
export function isKnownGap({ source, history, due, closed }: ActionItem): boolean {
  return source === 'runbook' && history.length === 0 && due === null && !closed;
}
