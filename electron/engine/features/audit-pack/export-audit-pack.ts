/** Writes the audit pack of a period, and next to it the page that verifies it. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { h } from 'hastscript';
import { hash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { ZipFile } from 'yazl';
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
import { comparisonsPage, findingsPage } from './status-pages.ts';
import { backupCheckPaper } from './backup-check-page.ts';
import { nameResult } from '../../../contract/results.ts';
import { formatManifest, MANIFEST_PATH, parseManifest } from '../../../verifier/manifest.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';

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
  const { reports, escrow, journal } = folder;
  const runbooks = folder.library.runbooks();
  const library = { runbooks: () => runbooks };
  const render = (report: EvidenceReport): string | Included => {
    switch (report.kind) {
      case 'restore-test':
        return sign(restoreTestPaper({ library, journal }, report.proof));
      case 'backup-check': {
        const paper = backupCheckPaper(journal, report.test, report.entry);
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

/** Windows limits a path to 260 characters, including the folder that the auditor extracts to. */
const MAX_NAME_LENGTH = 70;

/** Collects the files of an audit pack, and compresses them with their signed manifest. */
class PackFiles {
  readonly #files = new Map<string, Buffer>();

  get count(): number {
    return this.#files.size;
  }

  add(path: string, content: string): { path: string } {
    this.#files.set(path, Buffer.from(content));
    return { path };
  }

  /** Returns an unused path that the manifest allows. Letters outside ASCII are dropped, so the index names the file. */
  pathFor(folder: string, name: string): string {
    const words =
      name
        .normalize('NFKD')
        .toLowerCase()
        .replaceAll(/\p{M}/gu, '')
        .match(/[a-z0-9]+/gu) ?? [];
    const stem = `${folder}/${words.join('-').slice(0, MAX_NAME_LENGTH)}`;
    for (let number = 1; ; number += 1) {
      const path = `${stem}${number === 1 ? '' : `-${number}`}.html`;
      if (!this.#files.has(path)) return path;
    }
  }

  /** One audit log entry covers the whole pack, because the manifest has the digest of every file. */
  async seal(journal: Journal, { from, to }: ReportPeriod, at: string): Promise<Buffer> {
    const files = [...this.#files].map(([path, bytes]) => ({
      path,
      sha256: hash('sha256', bytes),
      size: bytes.length,
    }));
    const text = formatManifest({ from, to, at, key: journal.device.vkey, files });
    if (parseManifest(text) === null)
      throw new EngineError('refused', 'The audit pack would be too large to verify.', {
        hint: 'Export one pack for each of several shorter periods.',
      });
    const data = { from, to, files: files.length, manifest_sha256: hash('sha256', text) };
    journal.append({ type: 'pack.exported', run: null, actor: 'device', data });
    const zip = new ZipFile();
    const options = { mtime: new Date(at), mode: 0o100644 };
    zip.addBuffer(Buffer.from(journal.sign(text)), MANIFEST_PATH, options);
    for (const [path, bytes] of this.#files) zip.addBuffer(bytes, path, options);
    zip.end();
    return buffer(zip.outputStream);
  }
}
