/** Exports the report of a local run, an imported run or an incident. Does not modify the data folder. */
import type { ReportFormat } from '../../reports/run-report/render-report.ts';
import type { ReportFile } from '../../reports/run-report/report-files.ts';
import { writeReport } from '../../reports/run-report/write-report.ts';
import type { DataFolderReader } from '../data-folder/read-data-folder.ts';
import { readOwnOrImported } from './own-or-imported.ts';
import { IncidentReport } from '../../../contract/incident.ts';
import { unstartedIncidentHtml } from '../../reports/run-report/html.ts';

interface ExportRequest {
  run: string;
  format: ReportFormat;
  revision?: number | undefined;
  /** If omitted, no file is written. */
  path?: string | undefined;
}

export async function exportReport(
  { reports, imported }: Pick<DataFolderReader, 'reports' | 'imported'>,
  { run, format, revision, path }: ExportRequest,
): Promise<ReportFile> {
  const file = await readOwnOrImported(
    () => reports.fileOfRun(run, format, revision),
    async () => (await imported.reports(run)).fileOfRun(run, format, revision),
  );
  if (path !== undefined) writeReport(path, file.text);
  return file;
}

type Reports = Pick<DataFolderReader, 'reports' | 'incidents'>;

/** An incident's report is that of its last run, which covers all runs. */
export function incidentReportText({ incidents, reports }: Reports, name: string, format: 'html' | 'json'): string {
  const report = incidents.report(name);
  const { id, report_run: run } = report.incident;
  if (format === 'html')
    return run === undefined
      ? unstartedIncidentHtml(reports.summaryOfIncident(id))
      : reports.fileOfRun(run, 'html').text;
  return `${JSON.stringify(IncidentReport.parse({ ...report, summary: reports.summaryOfIncident(id) }), null, 2)}\n`;
}

export function writeIncidentReport(folder: Reports, name: string, format: 'html' | 'json', path: string): void {
  writeReport(path, incidentReportText(folder, name, format));
}
