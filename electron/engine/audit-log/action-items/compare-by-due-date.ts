/** The order of action items in lists and reports. */
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { ActionItem } from '../../../contract/after-action.ts';

const RANK: readonly (string | null)[] = ['critical', 'high', 'medium', 'low'];

export function compareByDueDate(a: ActionItem, b: ActionItem): number {
  return (
    Number(a.closed) - Number(b.closed) ||
    compareCodeUnits(a.due ?? '9999', b.due ?? '9999') ||
    RANK.indexOf(a.severity) - RANK.indexOf(b.severity) ||
    compareCodeUnits(a.title.toLowerCase(), b.title.toLowerCase()) ||
    // Sort by the RUNBOOK/ID key to match the file order: "a-b" comes before "a".
    compareCodeUnits(`${a.runbook}/`, `${b.runbook}/`)
  );
}
