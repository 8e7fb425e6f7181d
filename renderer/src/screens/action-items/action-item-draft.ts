/** Form state and validation for action items. */
import {
  ACTION_ITEM_FIELDS,
  ActionItemPatch,
  type ActionItemField,
  type ActionItem,
} from '../../../../electron/contract/after-action.ts';
import { FORM } from '../../components/texts.ts';
import { ITEM_FORM } from './texts.ts';

/** Raw input values. An empty string means that the field is not set. */
export type ActionItemDraft = Record<ActionItemField | 'by' | 'reason' | 'without_retest', string>;

export const EMPTY_ACTION_ITEM_DRAFT: ActionItemDraft = {
  by: '',
  reason: '',
  without_retest: '',
  title: '',
  description: '',
  severity: 'medium',
  root_cause: '',
  action: '',
  owner: '',
  due: '',
  status: 'open',
  retest_drill: '',
  retest_run: '',
};

export function toActionItemDraft(finding: ActionItem): ActionItemDraft {
  return {
    ...EMPTY_ACTION_ITEM_DRAFT,
    ...Object.fromEntries(ACTION_ITEM_FIELDS.map((field) => [field, finding[field] ?? ''])),
  };
}

/** Returns only the fields that changed. A cleared field becomes null, which removes its value. */
export function changedFields(
  draft: ActionItemDraft,
  before: ActionItem | null,
): Partial<Record<ActionItemField, string | null>> {
  const changed = ACTION_ITEM_FIELDS.filter((field) => draft[field].trim() !== (before?.[field] ?? ''));
  return Object.fromEntries(changed.map((field) => [field, draft[field].trim() === '' ? null : draft[field].trim()]));
}

export function actionItemProblems(draft: ActionItemDraft): Partial<Record<ActionItemField, string>> {
  const problems: Partial<Record<ActionItemField, string>> = {};
  if (draft.due.trim() !== '' && !ActionItemPatch.shape.due.safeParse(draft.due.trim()).success)
    problems.due = ITEM_FORM.dateFormat;
  for (const field of ['description', 'root_cause', 'action'] as const)
    if (draft[field].length > 500) problems[field] = ITEM_FORM.tooLong;
  return problems;
}

/** Returns true if closing the item requires a reason for skipping the retest. */
export function needsReasonWithoutRetest(draft: ActionItemDraft, before: ActionItem): boolean {
  const closes = draft.status === 'done' || draft.status === 'accepted';
  const severe = [draft.severity, before.severity].some((severity) => severity === 'high' || severity === 'critical');
  return closes && (!before.closed || draft.status !== before.status) && severe && draft.retest_run === '';
}

/** Returns the first validation message, or undefined if the draft can be submitted. */
export function missingInDraft(draft: ActionItemDraft, before: ActionItem | null): string | undefined {
  if (draft.title.trim() === '') return ITEM_FORM.enterTitle;
  if (Object.keys(actionItemProblems(draft)).length > 0) return ITEM_FORM.correctMarkedField;
  if (draft.by.trim() === '') return FORM.needName;
  if (before === null) return undefined;
  if (Object.keys(changedFields(draft, before)).length === 0) return ITEM_FORM.unchanged;
  if (draft.reason.trim() === '') return ITEM_FORM.needReason;
  return needsReasonWithoutRetest(draft, before) && draft.without_retest.trim() === ''
    ? ITEM_FORM.needRetest
    : undefined;
}
