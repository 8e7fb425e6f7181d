/** Adds the signed report of one piece of evidence to the pack, or says why it has none. */
import { EngineError } from '../../../contract/errors.ts';
import type { Paper } from '../../base/document/paper.ts';
import { verificationPaper } from '../../keys/register/escrow-documents.ts';
import { unstartedIncidentPaper } from '../../reports/run-report/html.ts';
import { restoreTestPaper } from '../../reports/signed-pages/proof-page.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { Evidence, EvidenceReport } from './evidence.ts';
import type { Included } from './index-page.ts';
import type { PackFiles } from './pack-files.ts';
import { backupCheckPaper } from './backup-check-page.ts';

const LOST = { reason: 'Its stored copy in the audit log is missing or corrupt.' };

export function createReportAdder(
  folder: DataFolder,
  files: PackFiles,
  sign: (paper: Paper) => string,
): (evidence: Evidence) => Included {
  const { reports, escrow } = folder;
  const runbooks = folder.library.runbooks();
  const library = { runbooks: () => runbooks };
  const render = (report: EvidenceReport): string | { reason: string } => {
    switch (report.kind) {
      case 'restore-test':
        return sign(restoreTestPaper({ library }, report.proof));
      case 'backup-check': {
        const paper = backupCheckPaper(folder.journal, report.test, report.entry);
        return paper === null ? LOST : sign(paper);
      }
      case 'incident':
        return sign(unstartedIncidentPaper(reports.summaryOfIncident(report.id)));
      case 'verification':
        return sign(verificationPaper(escrow.host, report.id));
      case 'run': {
        const draft = reports.draftOfRun(report.id, report.revision);
        if (draft !== null) return sign(draft);
        const { text, unsigned } = reports.fileOfRun(report.id, 'html', report.revision);
        return unsigned === null ? text : LOST;
      }
      case 'none':
        return { reason: report.reason };
    }
  };
  return ({ section, at, system, result, report }) => {
    try {
      const html = render(report);
      if (typeof html !== 'string') return html;
      return files.add(files.pathFor(section, `${at.slice(0, 10)} ${result} ${system}`), html);
    } catch (thrown) {
      // One corrupt record must not prevent the pack, but a locked key or a failing disk affects every page.
      if (!(thrown instanceof EngineError) || thrown.code === 'waiting' || thrown.code === 'disk') throw thrown;
      return LOST;
    }
  };
}
