/** UI strings for the Action items screen. */
import { type ActionItem, describeDueDate } from '../../../../electron/contract/after-action.ts';
import type { ActionItemStatus } from '../../../../electron/contract/vocabulary.ts';
import { pluralize } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import { formatShortDay } from '../../wording.ts';

export const ACTION_ITEMS = {
  title: 'Action items',
  loading: 'Loading action items…',
  noneOpen: {
    title: 'No open action items',
    detail: 'Add follow-up work from a run or exercise here or from its report. Items stay open until they are closed.',
  },
  open: (count: number) => `${pluralize(count, 'open action item', 'open action items')}`,
  noneOverdue: 'None are overdue. Items are sorted by due date.',
  overdue: (count: number, overdue: number) =>
    `${pluralize(count, 'open action item', 'open action items')}, ${overdue} overdue`,
  mostOverdue: (title: string) => `Most overdue: “${title}”.`,
  none: 'none',
  plannedRetest: (drill: string) => `planned: ${drill}`,
  severity: (severity: string | null) => `${severity ?? 'no'} severity`,
  knownGap: 'Known issue from the runbook',
  addedByHand: 'Added manually',
  foundIn: (run: string) => `Raised in run ${run}`,
  noOwner: 'unassigned',
  changeNamed: (title: string) => `Edit: ${title}`,
  change: 'Edit…',
  columns: ['Status', 'Due', 'Action item', 'Owner', 'Retest', { hidden: 'Action' }],
  gapCount: (count: number) =>
    pluralize(
      count,
      'known issue from a runbook has no due date (not counted above)',
      'known issues from runbooks have no due date (not counted above)',
    ),
  gaps: 'Known issues in runbooks',
  addActionItem: 'Add action item…',
  improvementPlan: 'Improvement plan',
  closed: 'Closed',
  addRunbookFirst: 'Add a runbook first.',
};

export const ITEM_FORM = {
  addDialog: { title: 'Add action item', label: 'Add action item' },
  changeDialog: { title: 'Edit action item', label: 'Save changes' },
  introduction:
    'The item is listed under Reports and with its runbook’s checks until it is closed. Only the title and your name are required.',
  dateFormat: 'Enter a date such as 2026-12-01.',
  tooLong: 'Maximum 500 characters.',
  accepted: 'Risk accepted (no action)',
  inProgress: 'In progress',
  itemTitle: 'Title',
  severity: 'Severity',
  owner: { label: 'Owner', hint: 'Leave empty if unassigned.' },
  dueDate: { label: 'Due date', hint: 'For example, 2026-12-01.' },
  invalid: (message: string) => `The action item is invalid: ${message}`,
  runbook: 'Runbook',
  status: 'Status',
  retestedInRun: 'Retested in run',
  noRetest: { value: '', label: 'None yet' },
  plannedRetest: 'Exercise for planned retest',
  nonePlanned: { value: '', label: 'None planned' },
  reasonForChange: 'Reason for change',
  withoutRetest: {
    label: 'Reason for closing without a retest',
    hint: 'High and critical items require a retest or a reason.',
  },
  earlierEntries: 'History',
  entries: (count: number) => `${pluralize(count, 'audit log entry', 'audit log entries')}`,
  changedField: ({ field, was, now }: ActionItem['history'][number]['fields'][number]) =>
    `${FIELD_WORDS[field] ?? field} ${was === null ? '' : `${was} → `}${now ?? 'none'}`,
  change: (fields: string, withoutRetest: string | null) =>
    `${fields}${withoutRetest === null ? '' : `; not retested: “${withoutRetest}”`}`,
  enterTitle: 'Enter a title.',
  correctMarkedField: 'Fix the highlighted field.',
  unchanged: 'No changes to save.',
  needReason: 'Enter a reason for the change.',
  needRetest: 'Select a retest, or enter a reason for closing without one.',
};

export const LONG_TEXTS = {
  description: 'Description',
  root_cause: 'Root cause',
  action: 'Corrective action',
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
