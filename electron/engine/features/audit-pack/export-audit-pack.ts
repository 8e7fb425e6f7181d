/** Writes the audit pack of a period, and next to it the page that verifies it. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { h } from 'hastscript';
import type { ExportedPack } from '../../../contract/audit-pack.ts';
import { EngineError } from '../../../contract/errors.ts';
import { iso, pluralize } from '../../../contract/wording.ts';
import type { AnnualSummary } from '../../../contract/annual-summary.ts';
import type { Paper } from '../../base/document/paper.ts';
import { keyFingerprint } from '../../audit-log/journal/hash-to-words.ts';
import { writeReport } from '../../reports/run-report/write-report.ts';
import { batchSigner } from '../../reports/signed-pages/paper.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readOrganisation } from '../recovery-plan/organisation.ts';
import { listOpenItems, type OpenItem } from '../annual-summary/open-items.ts';
import { readSummary } from '../annual-summary/read-summary.ts';
import type { ReportPeriod } from '../annual-summary/report-period.ts';
import { summaryCsv } from '../annual-summary/summary-csv.ts';
import { summariseYear, summaryPaper, nameSystems } from '../annual-summary/summary-page.ts';
import { withSummarySources, type SummarySources } from '../annual-summary/summary-sources.ts';
import { buildRecoveryPlan } from '../recovery-plan/build-plan.ts';
import { loadHome } from '../status/collect-home.ts';
import { statusMark } from '../../base/document/block.ts';
import { renderTable } from '../../base/document/render-part.ts';
import { sheetHeader } from '../../base/document/sheet.ts';
import { verificationPaper } from '../../keys/register/key-documents.ts';
import { unstartedIncidentPaper } from '../../reports/run-report/html.ts';
import { restoreTestPaper } from '../../reports/signed-pages/restore-test-page.ts';
import { selectEvidence, type Evidence, type EvidenceReport } from './evidence.ts';
import { indexPaper, listAbsent, type IndexedEvidence, type PackIndex, type Included } from './index-page.ts';
import { listEvidence } from './list-evidence.ts';
import { PackFiles } from './pack-files.ts';
import { comparisonsPage, findingsPage } from './status-pages.ts';
import { backupCheckPaper } from './backup-check-page.ts';
import { nameResult } from '../../../contract/results.ts';

const VERIFIER = new URL('../../../../build/engine/verifier.html', import.meta.url);
const VERIFIER_NAME = 'blackstart-verifier.html';

interface PackDraft {
  folder: DataFolder;
  files: PackFiles;
  sign(paper: Paper): string;
}
type Document = PackIndex['documents'][number];

/** @throws EngineError `waiting` if the device key is locked, or `disk` if a file cannot be written. */
export async function exportAuditPack(folder: DataFolder, period: ReportPeriod, path: string): Promise<ExportedPack> {
  const { journal, options } = folder;
  const at = iso(options.clock.now());
  const files = new PackFiles();
  const sign = batchSigner(journal, at);
  // The small file comes first, so a wrong folder fails before the slow part.
  const verifier = join(dirname(path), VERIFIER_NAME);
  writeReport(verifier, readFileSync(VERIFIER));
  const index = await withSummarySources(options, (sources) => collect({ folder, files, sign }, sources, period));
  files.add('index.html', sign(indexPaper(index)));
  const zip = await files.seal(journal, period, at);
  writeReport(path, zip);
  const fingerprint = keyFingerprint(journal.device.vkey);
  return { path, ...period, files: files.count, size: zip.length, verifier, fingerprint, absent: listAbsent(index) };
}

const LOST = { reason: 'Its stored copy in the audit log is missing or corrupt.' };

/** Adds the signed report of one piece of evidence to the pack, or says why it has none. */
function createReportAdder(
  folder: DataFolder,
  files: PackFiles,
  sign: (paper: Paper) => string,
): (evidence: Evidence) => Included {
  const { reports, escrow } = folder;
  const runbooks = folder.library.runbooks();
  const library = { runbooks: () => runbooks };
  const render = (report: EvidenceReport): string | Included => {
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
      case 'read-back':
        return { isListed: true };
      case 'none':
        return { reason: report.reason };
    }
  };
  return ({ section, at, system, result, report }) => {
    try {
      const html = render(report);
      if (typeof html !== 'string') return html;
      return files.add(files.pathFor(section, `${at.slice(0, 10)} ${nameResult(result)} ${system}`), html);
    } catch (thrown) {
      // One corrupt record must not prevent the pack, but a locked key or a failing disk affects every page.
      if (!(thrown instanceof EngineError) || thrown.code === 'waiting' || thrown.code === 'disk') throw thrown;
      return LOST;
    }
  };
}

async function collect(draft: PackDraft, sources: SummarySources, period: ReportPeriod): Promise<PackIndex> {
  const { folder, files, sign } = draft;
  const summary = readSummary(sources, period);
  const documents = [
    await addPlan(draft),
    ...addSummaries(draft, sources, summary),
    ...(await addStatus(draft, sources)),
  ];
  const { grouping, selected } = selectEvidence(listEvidence(sources, summary));
  const addReport = createReportAdder(folder, files, sign);
  const evidence: IndexedEvidence[] = [];
  for (const one of selected) {
    evidence.push({ ...one, file: addReport(one) });
    // The window's engine may be executing a recovery at the same time.
    await setImmediate();
  }
  return { organisation: readOrganisation(folder), summary, documents, evidence, grouping };
}

async function addPlan({ folder, files, sign }: PackDraft): Promise<Document> {
  const title = 'Recovery plan';
  const absent = (reason: string): Document => ({ title, about: '', file: { reason } });
  try {
    const { paper, systems, gaps } = await buildRecoveryPlan(folder);
    if (systems.length === 0) return absent('This laptop has no systems to recover.');
    const counts = `${pluralize(systems.length, 'system', 'systems')}, ${pluralize(gaps.length, 'gap', 'gaps')}`;
    const about = `${counts}. It is the plan on the day of this export.`;
    return { title, about, file: files.add('recovery-plan.html', sign(paper)) };
  } catch (thrown) {
    if (!(thrown instanceof EngineError) || thrown.code === 'disk') throw thrown;
    return absent(thrown.message);
  }
}

async function addStatus({ files, sign }: PackDraft, { folder, clock }: SummarySources): Promise<Document[]> {
  const { systems, all_findings: findings } = await loadHome(folder, clock.now());
  if (systems.length === 0) return [];
  return [findingsPage(findings), comparisonsPage(systems)]
    .filter((page) => page !== null)
    .map(({ path, paper, about }) => ({ title: paper.title, about, file: files.add(path, sign(paper)) }));
}

// The pack's list of open action items.

const CSS = '.items{margin-top:1rem} .items p{margin:0;overflow-wrap:anywhere}';

function countOpenItems(items: readonly OpenItem[]): string {
  const overdue = items.filter(({ overdue_days }) => overdue_days > 0).length;
  return items.length === 0
    ? 'No action items were open.'
    : `${pluralize(items.length, 'open action item', 'open action items')}, ${overdue} overdue.`;
}

function actionItemsPaper(summary: AnnualSummary, items: readonly OpenItem[]): Paper {
  const title = `Action items open on ${summary.to}`;
  const rows = items.map((item) => {
    const { id, runbook, run, description, action, severity, owner, due, overdue_days, status } = item;
    const details = [description, action, `${runbook}/${id}${run === null ? '' : `, from run ${run}`}`];
    return [
      h('div', [h('p', item.title), ...details.flatMap((text) => (text === null ? [] : h('p.quiet', text)))]),
      nameSystems(summary, item.system),
      severity,
      owner,
      due,
      overdue_days > 0 ? statusMark('bad', 'overdue') : status,
    ];
  });
  const head = ['Action item', 'System', 'Severity', 'Owner', 'Due', 'Status'];
  const table = rows.length === 0 ? [] : [renderTable(head, rows, 'items')];
  return { title, body: [sheetHeader(title, countOpenItems(items)), ...table], css: CSS };
}

function addSummaries({ files, sign }: PackDraft, sources: SummarySources, summary: AnnualSummary): Document[] {
  const items = listOpenItems(sources, summary.to);
  return [
    {
      title: 'Summary against the controls',
      about: summariseYear(summary),
      file: files.add('summary.html', sign(summaryPaper(summary))),
    },
    {
      title: 'Summary as a spreadsheet',
      about: 'Every test, with one row for each control.',
      file: files.add('summary.csv', summaryCsv(summary)),
    },
    {
      title: 'Open action items',
      about: countOpenItems(items),
      file: files.add('action-items.html', sign(actionItemsPaper(summary, items))),
    },
  ];
}
