/** Reads the summary of a period from the audit log. */
import type { YearReport } from '../../../contract/year.ts';
import { buildYear } from './build-year.ts';
import { withKeyGaps } from './key-gaps.ts';
import { listOpenItems } from './open-items.ts';
import { readRecordedTests } from './recorded-tests.ts';
import type { ReportPeriod } from './report-period.ts';
import type { YearSources } from './year-sources.ts';

export function readSummary(sources: YearSources, period: ReportPeriod): YearReport {
  const overdue = listOpenItems(sources, period.to).flatMap(
    ({ id, runbook, system, title, severity, owner, due, overdue_days }) =>
      due === null || overdue_days === 0 ? [] : { system, title, severity, owner, due, reference: `${runbook}/${id}` },
  );
  return withKeyGaps(buildYear(readRecordedTests(sources), sources.own, period, overdue), sources);
}
