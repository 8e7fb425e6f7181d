/** Exports the report of a local run, an imported run or an incident. */
import { hostname } from 'node:os';
import { describeIncidentPage } from '../../../contract/incident-page.ts';
import { VERSION } from '../../base/platform/version.ts';
import { IncidentReport } from '../../recovery/incident/incident-schema.ts';
import { unstartedIncidentPaper } from '../../reports/run-report/html.ts';
import type { ReportFile } from '../../reports/run-report/report-files.ts';
import { writeReport } from '../../reports/run-report/write-report.ts';
import type { DataFolderReader } from '../../data-folder/open/read-data-folder.ts';
import { type ExportPaper, exportReportFile, type ReportFileRequest } from '../../data-folder/open/read-reports.ts';
import { readOwnOrImported } from './own-or-imported.ts';

interface ReportSources extends Pick<DataFolderReader, 'reports' | 'imported' | 'incidents'> {
  exportPaper: ExportPaper;
}

/** Writes no file if `path` is omitted. */
export async function exportReport(
  { reports, imported, exportPaper }: ReportSources,
  { path, ...request }: ReportFileRequest & { path?: string | undefined },
): Promise<ReportFile> {
  const file = await readOwnOrImported(
    async () => exportReportFile(reports, request, exportPaper),
    async () => exportReportFile(await imported.reports(request.run), request, exportPaper),
  );
  if (path !== undefined) writeReport(path, file.text);
  return file;
}

/** An incident's report is that of its last run, which covers all runs. */
export async function incidentReportText(
  { incidents, reports, exportPaper }: ReportSources,
  name: string,
  format: 'html' | 'json',
): Promise<string> {
  const incident = incidents.show(name);
  const { id, report_run: run } = incident;
  if (format === 'json') {
    const summary = reports.summaryOfIncident(id);
    const report = IncidentReport.parse({
      blackstart_incident: 1,
      generated_at: new Date().toISOString(),
      generated_with: VERSION,
      laptop: hostname(),
      headline: describeIncidentPage(summary).headline,
      incident,
      summary,
    });
    return `${JSON.stringify(report, null, 2)}\n`;
  }
  if (run === undefined) return exportPaper(unstartedIncidentPaper(reports.summaryOfIncident(id)));
  return (await exportReportFile(reports, { run, format }, exportPaper)).text;
}
