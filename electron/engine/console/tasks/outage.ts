/** Which services are down, which runbooks depend on them, and the incident that they belong to. */
import type { OutageView } from '../../../contract/outage.ts';
import { createOutageView, readOutageStatus, saveOutageStatus } from '../../record/outage/outage.ts';
import type { DataFolder } from '../data-folder/open-data-folder.ts';
import type { DataFolderReader } from '../data-folder/read-data-folder.ts';
import { IncidentReport } from '../../../contract/incident.ts';
import { renderIncidentReport } from '../../recovery/incident/incident-report.ts';
import { writeReport } from '../../reports/run-report/write-report.ts';

export function viewOutage({ library, journal }: Pick<DataFolderReader, 'library' | 'journal'>): OutageView {
  return createOutageView(library.inUse.runbooks(), readOutageStatus(journal));
}

/** A service of a hidden example may be marked too: its runbook can still be run. */
export function markOutage(folder: DataFolder, down: readonly string[], by: string): OutageView {
  saveOutageStatus(folder.journal, folder.library.runbooks(), down, by);
  return viewOutage(folder);
}

export function writeIncidentReport(report: IncidentReport, format: 'html' | 'json', path: string): void {
  writeReport(
    path,
    format === 'html' ? renderIncidentReport(report) : `${JSON.stringify(IncidentReport.parse(report), null, 2)}\n`,
  );
}
