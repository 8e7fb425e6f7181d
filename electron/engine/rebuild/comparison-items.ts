/** Words the action items that the comparison of a live rebuild leaves. No side effects. */
import { describeDifference, isOpenDifference } from '../../contract/production-comparison.ts';
import { pluralize } from '../../contract/wording.ts';
import type { RecordedComparison } from './task.ts';

const LIMITS = { count: 10, characters: 200 };
const CHECK_DATA = 'Log in and check the data, because the new site was not fully compared with production';

export function listComparisonItems({ comparison, has_baseline, uncompared }: RecordedComparison): string[] {
  const open = comparison.rows.filter(isOpenDifference);
  const titles = open.slice(0, LIMITS.count).map((row) => {
    const title = `Fix or accept: ${describeDifference(row)}`.replace(/[\p{C}\s]+/gu, ' ');
    return title.slice(0, LIMITS.characters).toWellFormed().trim();
  });
  const rest = open.length - titles.length;
  if (rest > 0) titles.push(`Review ${pluralize(rest, 'more difference', 'more differences')} from production`);
  // Without a baseline, the health check or the operator has already checked the data.
  if (has_baseline && uncompared.length > 0) titles.push(CHECK_DATA);
  return titles;
}
