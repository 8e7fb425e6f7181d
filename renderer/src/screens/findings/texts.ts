/** UI strings for the Action items screen. */
import { type ActionItem, describeDueDate } from '../../../../electron/contract/after-action.ts';
import type { ActionItemStatus } from '../../../../electron/contract/vocabulary.ts';
import { pluralize } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import { formatShortDay } from '../../wording.ts';

export const ACTION_ITEMS = {
  title: 'Action items',
  loading: 'Loading the action items.',
  noneOpen: {
    title: 'No action item is open',
    detail: 'Add what a run or a drill found, here or next to its report. It stays open until somebody closes it.',
  },
  open: (count: number) => `${pluralize(count, 'action item is', 'action items are')} open`,
  noneOverdue: 'None is overdue. The list is sorted by due date.',
  overdue: (count: number, overdue: number) =>
    `${pluralize(count, 'action item is', 'action items are')} open, ${overdue} overdue`,
  mostOverdue: (title: string) => `“${title}” is the most overdue.`,
  none: 'none',
  plannedRetest: (drill: string) => `planned: ${drill}`,
  severity: (severity: string | null) => `${severity ?? 'no'} severity`,
  knownGap: 'Known problem, listed in the runbook',
  addedByHand: 'Added by hand',
  foundIn: (run: string) => `Found in run ${run}`,
  noOwner: 'no owner',
  changeNamed: (title: string) => `Change: ${title}`,
  change: 'Change…',
  columns: ['State', 'Due', 'Action item', 'Owner', 'Retest', { hidden: 'Action' }],
  gapCount: (count: number) =>
    pluralize(
      count,
      'known problem is listed in a runbook, without a due date (not counted above)',
      'known problems are listed in runbooks, without a due date (not counted above)',
    ),
  gaps: 'Known problems of runbooks',
  addActionItem: 'Add action item…',
  improvementPlan: 'Improvement plan',
  closed: 'Closed',
  addRunbookFirst: 'Add a runbook first.',
};

export const ITEM_FORM = {
  addDialog: { title: 'Add an action item', label: 'Add action item' },
  changeDialog: { title: 'Change the action item', label: 'Save changes' },
  introduction:
    'The action item appears under Reports and with the checks of its runbook until somebody closes it. Only the title and your name are required.',
  dateFormat: 'Write the date like this: 2026-12-01.',
  tooLong: 'At most 500 characters.',
  accepted: 'Risk accepted: nothing will be done',
  inProgress: 'In progress',
  itemTitle: 'Title',
  severity: 'Severity',
  owner: { label: 'Owner', hint: 'Who will do it. Leave it empty if nobody is chosen yet.' },
  dueDate: { label: 'Due date', hint: 'For example 2026-12-01.' },
  invalid: (message: string) => `The action item is invalid: ${message}`,
  runbook: 'Runbook',
  status: 'Status',
  retestedInRun: 'Retested in run',
  noRetest: { value: '', label: 'None yet' },
  plannedRetest: 'Planned retest in drill',
  nonePlanned: { value: '', label: 'None planned' },
  reasonForChange: 'Reason for the change',
  withoutRetest: {
    label: 'Reason for closing it without a retest',
    hint: 'High and critical action items need a retest or a reason.',
  },
  earlierEntries: 'Earlier entries',
  entries: (count: number) => `${pluralize(count, 'entry', 'entries')} in the record`,
  changedField: ({ field, was, now }: ActionItem['history'][number]['fields'][number]) =>
    `${FIELD_WORDS[field] ?? field} ${was === null ? '' : `${was} → `}${now ?? 'none'}`,
  change: (fields: string, withoutRetest: string | null) =>
    `${fields}${withoutRetest === null ? '' : `; without a retest: “${withoutRetest}”`}`,
  enterTitle: 'Enter a title.',
  correctMarkedField: 'Correct the marked field.',
  unchanged: 'Nothing has changed yet.',
  needReason: 'Enter the reason for the change.',
  needRetest: 'Choose the retest, or enter why there is none.',
};

export const LONG_TEXTS = {
  description: 'What happened',
  root_cause: 'Root cause',
  action: 'What must be done',
} as const;

const FIELD_WORDS: Readonly<Record<string, string>> = {
  root_cause: 'root cause',
  retest_drill: 'planned retest',
  retest_run: 'retest',
};

const STATUS_LABELS: Readonly<Record<ActionItemStatus, StatusLabel>> = {
  open: { word: 'Open', shape: 'pending', tone: 'grey' },
  'in-work': { word: 'In progress', shape: 'running', tone: 'blue' },
  done: { word: 'Done', shape: 'confirmed', tone: 'green' },
  accepted: { word: 'Accepted', shape: 'overridden', tone: 'amber' },
};

export function actionItemLabel({ status, overdue_days }: Pick<ActionItem, 'status' | 'overdue_days'>): StatusLabel {
  const isLate = overdue_days > 0 && (status === 'open' || status === 'in-work');
  return isLate ? { ...STATUS_LABELS[status], shape: 'failed', tone: 'red' } : STATUS_LABELS[status];
}

/** Formats a due date, for example `1 Oct, 12 days overdue`, `1 Dec` or `no date`. */
export function formatDueDate(finding: Pick<ActionItem, 'due' | 'overdue_days' | 'closed'>, now: number): string {
  if (finding.due === null) return 'no date';
  return finding.overdue_days > 0
    ? `${formatShortDay(finding.due, now)}, ${describeDueDate(finding)}`
    : formatShortDay(finding.due, now);
}
