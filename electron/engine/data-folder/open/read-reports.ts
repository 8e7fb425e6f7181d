/** Reads run reports by run name, and verifies report files against local data. */
import type { IncidentSummary } from '../../../contract/incident-summary.ts';
import type { Report } from '../../../contract/report.ts';
import type { ReportStatus, ReportVerification } from '../../../contract/report-signature.ts';
import type { RunView } from '../../../contract/run.ts';
import type { Paper } from '../../base/document/paper.ts';
import { readPeople } from '../../audit-log/people/people.ts';
import { readReportHistory, type ReportRevision } from '../../reports/run-report/report-history.ts';
import { readTrustedKeys } from './trusted-keys.ts';
import { readIncidentSummary } from '../../reports/run-report/read-incident.ts';
import { readReport, withSignatures, type ReportRecord } from '../../reports/run-report/read-report.ts';
import type { ReportFormat } from '../../reports/run-report/render-report.ts';
import { readDraftPaper, readReportFile, type ReportFile } from '../../reports/run-report/report-files.ts';
import { readReportStatus } from '../../reports/run-report/reports.ts';
import { verifyReport, type LocalKnowledge } from '../../reports/run-report/verify-report.ts';

export interface ReportReader {
  /**
   * @param revision The frozen revision to return. Defaults to the latest, or to a draft if events were recorded after
   * it.
   */
  ofRun(run: string, revision?: number): Report;
  /** Returns the page of a report that no person has signed, or null. */
  draftOfRun(run: string, revision?: number): Paper | null;
  /** Returns the stored file of a signed report, or renders a draft. Use `exportReportFile` to get a signed draft. */
  fileOfRun(run: string, format: ReportFormat, revision?: number): ReportFile;
  /** Returns the current content of the first page of an incident's report. */
  summaryOfIncident(incident: string): IncidentSummary;
  /** Returns who has signed, who can sign, and which details are still missing. */
  statusOfRun(run: string): ReportStatus;
  /**
   * @param trust Additional trusted verifier keys.
   * @throws EngineError `refused` if the file is not a report.
   */
  verify(bytes: Uint8Array, fingerprints?: readonly string[]): ReportVerification;
}

export function createReportReader(record: ReportRecord, view: (run: string) => RunView): ReportReader {
  return {
    ofRun: (run, revision) => readReport(record, view(run), revision),
    draftOfRun: (run, revision) => readDraftPaper(record, view(run), revision),
    fileOfRun: (run, format, revision) => readReportFile(record, view(run), format, revision),
    summaryOfIncident: (incident) => readIncidentSummary(record, incident, view),
    statusOfRun: (run) => readReportStatus(record, view(run), readPeople(record.reader)),
    verify: (bytes, expected = []) => verifyReport(bytes, { ...knownHere(record, view), expected }),
  };
}

export interface ReportFileRequest {
  run: string;
  format: ReportFormat;
  revision?: number | undefined;
}

/** Renders a page and signs it with the device key, or marks it as unsigned if that is not possible. */
export type ExportPaper = (paper: Paper) => string | Promise<string>;

/** The device signs an HTML draft now. A report that people signed is already stored, so it needs no key. */
export async function exportReportFile(
  reports: Pick<ReportReader, 'draftOfRun' | 'fileOfRun'>,
  { run, format, revision }: ReportFileRequest,
  exportPaper: ExportPaper,
): Promise<ReportFile> {
  const draft = format === 'html' ? reports.draftOfRun(run, revision) : null;
  return draft === null
    ? reports.fileOfRun(run, format, revision)
    : { text: await exportPaper(draft), unsigned: 'draft' };
}

function knownHere(record: ReportRecord, view: (run: string) => RunView): LocalKnowledge {
  const { reader, dataDir, device } = record;
  const people = new Map<string, string[]>();
  for (const { data } of reader.events({ types: ['person.enrolled'] })) {
    const { id, vkey } = data;
    if (typeof id === 'string' && typeof vkey === 'string') people.set(id, [...(people.get(id) ?? []), vkey]);
  }
  const events = [...reader.events({ types: ['report.issued', 'report.signed'] })];
  const runs = new Set(events.flatMap((event) => event.run ?? []));
  const revisionsOf = (run: string): readonly ReportRevision[] =>
    readReportHistory(
      events.filter((event) => event.run === run),
      () => null,
    ).revisions;
  return {
    people,
    trusted: readTrustedKeys(dataDir, device).map(({ vkey }) => vkey),
    issued: (run, revision) => revisionsOf(run).find(({ number }) => number === revision)?.sha256 ?? null,
    findByFile: (sha256) => {
      for (const run of runs)
        for (const { number, files } of revisionsOf(run).toReversed()) {
          const index = files.findLastIndex((one) => one?.md.sha256 === sha256 || one?.csv.sha256 === sha256);
          if (index < 0) continue;
          const report = readReport(record, view(run), number);
          return withSignatures(report, report.approval.signatures.slice(0, index + 1));
        }
      return null;
    },
    *reports() {
      for (const run of runs) yield readReport(record, view(run));
    },
  };
}
