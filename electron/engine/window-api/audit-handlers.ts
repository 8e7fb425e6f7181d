/** IPC handlers for the summary of a period and the audit pack. */
import type { PeriodRequest, AnnualSummary } from '../../contract/annual-summary.ts';
import { writeReport } from '../reports/run-report/write-report.ts';
import { signPaper } from '../reports/signed-pages/paper.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { exportAuditPack } from '../features/audit-pack/export-audit-pack.ts';
import { readSummary } from '../features/annual-summary/read-summary.ts';
import { resolvePeriod } from '../features/annual-summary/report-period.ts';
import { summaryCsv } from '../features/annual-summary/summary-csv.ts';
import { summaryPaper } from '../features/annual-summary/summary-page.ts';
import { withSummarySources } from '../features/annual-summary/summary-sources.ts';
import type { Handlers } from './serve-page.ts';

export function auditHandlers(folder: DataFolder) {
  const { options, journal } = folder;
  const summaryOf = (period: PeriodRequest): Promise<AnnualSummary> =>
    withSummarySources(options, (sources) => readSummary(sources, resolvePeriod(period, options.clock.now())));
  return {
    'summary.html': async (period) => {
      const summary = await summaryOf(period);
      return { from: summary.from, to: summary.to, html: signPaper(journal, summaryPaper(summary)) };
    },
    'summary.write': async ({ period, format, path }) => {
      const summary = await summaryOf(period);
      writeReport(path, format === 'csv' ? summaryCsv(summary) : signPaper(journal, summaryPaper(summary)));
      return { path };
    },
    'pack.export': async ({ period, path }) =>
      exportAuditPack(folder, resolvePeriod(period, options.clock.now()), path),
    // The zip reader is large, so it is not loaded at startup.
    'pack.verify': async ({ path }) =>
      (await import('../features/audit-pack/verify-pack.ts')).verifyPack(folder.dataDir, path, []),
  } satisfies Partial<Handlers>;
}
