import { IncidentReport } from '../../../contract/incident.ts';
import { renderIncidentReport } from '../../recovery/incident/incident-report.ts';
import { writeReport } from '../../reports/run-report/write-report.ts';

export function writeIncidentReport(report: IncidentReport, format: 'html' | 'json', path: string): void {
  writeReport(
    path,
    format === 'html' ? renderIncidentReport(report) : `${JSON.stringify(IncidentReport.parse(report), null, 2)}\n`,
  );
}
