/** Turns open action items into readiness warnings for their runbook. They never block a recovery. */
import { describeDueDate, type ActionItem } from '../../../contract/after-action.ts';
import { pluralize } from '../../../contract/wording.ts';
import { ACTION_ITEM_STATUS_LABELS } from '../../../contract/vocabulary.ts';

/** More warnings would crowd out the checks. */
const SHOWN = 5;

/** @param findings one runbook's action items, most urgent first */
export function actionItemWarnings(findings: readonly ActionItem[]): string[] {
  const open = findings.filter(({ closed }) => !closed);
  // Known issues without updates are grouped into one warning, because the runbook already lists them.
  const gaps = open.filter(({ source, history }) => source === 'runbook' && history.length === 0);
  const others = open.filter((finding) => !gaps.includes(finding));
  return [
    ...others.slice(0, SHOWN).map(formatWarning),
    ...(others.length > SHOWN
      ? [`${pluralize(others.length - SHOWN, 'more action item is', 'more action items are')} open.`]
      : []),
    ...(gaps.length === 0
      ? []
      : [
          `${pluralize(gaps.length, 'known issue in this runbook is', 'known issues in this runbook are')} unresolved: ${gaps
            .slice(0, SHOWN)
            .map(({ title }) => `“${title}”`)
            .join(
              '; ',
            )}${gaps.length > SHOWN ? `; and ${gaps.length - SHOWN} more, under “Known issues” in the runbook` : ''}.`,
        ]),
  ];
}

function formatWarning(finding: ActionItem): string {
  const { title, severity, status, owner } = finding;
  return `Action item “${title}”${severity === null ? '' : ` (${severity})`} is ${ACTION_ITEM_STATUS_LABELS[status]}, ${describeDueDate(finding)}; ${owner === null ? 'no owner' : `owner ${owner}`}.`;
}
