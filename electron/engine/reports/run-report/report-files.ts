/**
 * Stores and reads the files of a signed report. They are rendered and signed when a person signs, and stored in the
 * audit log. Exports return them unchanged, so they need no key or write access, and later wording changes cannot
 * affect a signed report.
 */
import { hash } from 'node:crypto';
import type { Report } from '../../../contract/report.ts';
import type { RunView } from '../../../contract/run.ts';
import { readBlobText } from '../../record/journal/blob-text.ts';
import type { Journal } from '../../record/journal/journal.ts';
import { signBytes } from '../signed-pages/signed-page.ts';
import { addFileSignature, type SignableFormat } from './file-signature.ts';
import { readReport, readReportedRun, type ReportRecord } from './read-report.ts';
import { renderWithLegacyRenderers } from './legacy-renderers.ts';
import { renderReport, type ReportFormat } from './render-report.ts';
import type { ReportFiles } from './report-history.ts';

export interface ReportFile {
  text: string;
  /** Why the file will not verify: it is an unsigned draft, or the signed file cannot be read from the audit log. */
  unsigned: 'draft' | 'file-missing' | null;
}

/** @param at The time of the report's latest signature. */
export function storeSignedFiles(journal: Journal, report: Report, at: string): ReportFiles {
  const title = `Report of run ${report.identity.run}, revision ${report.approval.revision.number}`;
  const sign = (format: SignableFormat): string => {
    const content = renderReport(report, format);
    return addFileSignature(format, {
      content,
      note: signBytes(journal, { title, sha256: hash('sha256', content), at }),
    });
  };
  const store = (text: string): ReportFiles['html'] => {
    const { sha256, size } = journal.blobs.put(Buffer.from(text));
    return { sha256, size };
  };
  return {
    html: store(sign('html')),
    json: store(sign('json')),
    md: store(renderReport(report, 'md')),
    csv: store(renderReport(report, 'csv')),
  };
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
