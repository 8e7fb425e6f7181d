/**
 * Stores and reads the files of a signed report. They are rendered and signed when a person signs, and stored in the
 * audit log. Exports return them unchanged, so they need no key or write access, and later wording changes cannot
 * affect a signed report.
 */
import { hash } from 'node:crypto';
import type { Report } from '../../../contract/report.ts';
import type { RunView } from '../../../contract/run.ts';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { keyFingerprint } from '../../audit-log/journal/hash-to-words.ts';
import { type Paper, renderPaper } from '../../base/document/paper.ts';
import { signBytes } from '../signed-pages/signed-page.ts';
import { addFileSignature, type SignableFormat } from './file-signature.ts';
import { reportPaper } from './html.ts';
import { readReport, readReportedRun, type ReportRecord } from './read-report.ts';
import { renderWithLegacyRenderers } from './legacy-renderers.ts';
import { renderReport, type ReportFormat } from './render-report.ts';
import type { ReportFiles } from './report-history.ts';

export interface ReportFile {
  text: string;
  /** Why the file will not verify: no person has signed it, or the signed file cannot be read from the audit log. */
  unsigned: 'draft' | 'file-missing' | null;
}

/** @param at The time of the report's latest signature. */
export function storeSignedFiles(journal: Journal, report: Report, at: string): ReportFiles {
  const paper = reportPaper(report);
  const title = paper.logTitle ?? paper.title;
  const seal = { fingerprint: keyFingerprint(journal.device.vkey), checkpoint: report.integrity.checkpoint };
  const sign = (format: SignableFormat, content: string): string =>
    addFileSignature(format, { content, note: signBytes(journal, { title, sha256: hash('sha256', content), at }) });
  const store = (text: string): ReportFiles['html'] => {
    const { sha256, size } = journal.blobs.put(Buffer.from(text));
    return { sha256, size };
  };
  return {
    html: store(sign('html', renderPaper(paper, seal))),
    json: store(sign('json', renderReport(report, 'json'))),
    md: store(renderReport(report, 'md')),
    csv: store(renderReport(report, 'csv')),
  };
}

/** Returns the page of a report that no person has signed, or null if a signed file is stored. */
export function readDraftPaper(record: ReportRecord, view: RunView, revision?: number): Paper | null {
  const report = readReport(record, view, revision);
  return report.approval.signatures.length === 0 ? reportPaper(report) : null;
}

/** @param revision See `readReport`. */
export function readReportFile(
  record: ReportRecord,
  view: RunView,
  format: ReportFormat,
  revision?: number,
): ReportFile {
  const report = readReport(record, view, revision);
  if (report.approval.signatures.length === 0) return { text: renderReport(report, format), unsigned: 'draft' };
  const { revisions } = readReportedRun(record, view).history;
  const files = revisions.find(({ number }) => number === report.approval.revision.number)?.files.at(-1);
  const text = files
    ? readIntactBlob(record, files[format].sha256)
    : renderWithLegacyRenderers(report, format).next().value;
  return text === undefined
    ? { text: renderReport(report, format), unsigned: 'file-missing' }
    : { text, unsigned: null };
}

function readIntactBlob({ reader }: ReportRecord, sha256: string): string | undefined {
  const text = readBlobText(reader.blobs, sha256);
  return text !== null && hash('sha256', text) === sha256 ? text : undefined;
}
