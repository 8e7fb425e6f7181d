/** Reads the summary of a period from the audit log. */
import type { Runbook } from '../../../contract/runbook.ts';
import type { AnnualSummary } from '../../../contract/annual-summary.ts';
import { DAY_MS } from '../../../contract/wording.ts';
import { listKeyProblems } from '../../keys/register/key-problems.ts';
import { createAddedAtLookup } from '../../runbooks/own-runbooks/added-state.ts';
import { buildAnnualSummary } from './build-summary.ts';
import { listOpenItems } from './open-items.ts';
import { readRecordedTests } from './recorded-tests.ts';
import type { ReportPeriod } from './report-period.ts';
import type { SummarySources } from './summary-sources.ts';

export function readSummary(sources: SummarySources, period: ReportPeriod): AnnualSummary {
  const overdue = listOpenItems(sources, period.to).flatMap(
    ({ id, runbook, system, title, severity, owner, due, overdue_days }) =>
      due === null || overdue_days === 0 ? [] : { system, title, severity, owner, due, reference: `${runbook}/${id}` },
  );
  const addedAt = createAddedAtLookup(sources.folder.journal, sources.folder.dataDir);
  const addedOn = ({ path }: Runbook): string | null => addedAt(path)?.slice(0, 10) ?? null;
  return withKeyGaps(buildAnnualSummary(readRecordedTests(sources), sources.own, period, overdue, addedOn), sources);
}

/** Lists the problems that recovery keys had at the end of a reporting period, as `keys status` showed them then. */
function withKeyGaps(year: AnnualSummary, { folder, clock }: SummarySources): AnnualSummary {
  const end = Date.parse(year.to) + DAY_MS - 1;
  const { view } = folder.escrow(end < clock.now() ? end : undefined);
  const gaps = listKeyProblems(view.keys).map(({ key, text }) => ({
    kind: 'key' as const,
    system: key,
    text: `Key ${key}: ${text}`,
  }));
  return { ...year, gaps: [...gaps, ...year.gaps] };
}
