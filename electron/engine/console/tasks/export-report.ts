/** Exports the report of a local run, an imported run or an incident. Does not modify the data folder. */
import type { ReportFormat } from '../../reports/run-report/render-report.ts';
import type { ReportFile } from '../../reports/run-report/report-files.ts';
import { writeReport } from '../../reports/run-report/write-report.ts';
import type { DataFolderReader } from '../data-folder/read-data-folder.ts';
import { readOwnOrImported } from './own-or-imported.ts';
import { IncidentReport } from '../../../contract/incident.ts';
import { renderIncidentReport } from '../../recovery/incident/incident-report.ts';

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

/**
 * A live incident uses the report of its last run, which covers all runs. The short report is used for other incidents
 * and for JSON output.
 */
export function incidentReportText({ incidents, reports }: Reports, name: string, format: 'html' | 'json'): string {
  const report = incidents.report(name);
  if (format === 'json') return `${JSON.stringify(IncidentReport.parse(report), null, 2)}\n`;
  const last = report.incident.mode === 'live' ? incidents.runs(name).at(-1) : undefined;
  return last === undefined ? renderIncidentReport(report) : reports.fileOfRun(last.id, 'html').text;
}

export function writeIncidentReport(folder: Reports, name: string, format: 'html' | 'json', path: string): void {
  writeReport(path, incidentReportText(folder, name, format));
}
