/** Converts an action item to the form that a report stores. */
import type { ReportActionItem } from '../../../contract/report-facts.ts';
import type { ActionItem } from '../../../contract/after-action.ts';

/** Converts an action item to the format used in section 11 of a report. */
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
    // Scripts match this value, so it does not follow the label.
    status: status === 'in-work' ? 'in work' : status,
    retest,
  };
}
