/** The index of an audit pack: what it contains, what it lacks, and how to verify it. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import { pluralize } from '../../../contract/wording.ts';
import type { RecordedTest, AnnualSummary } from '../../../contract/annual-summary.ts';
import { statusMark } from '../../base/document/block.ts';
import type { Paper } from '../../base/document/paper.ts';
import { renderStatus, renderTable, type TableCell } from '../../base/document/render-part.ts';
import { sheetHeader } from '../../base/document/sheet.ts';
import { section } from '../../reports/signed-pages/paper.ts';
import { NO_CLAIM } from '../annual-summary/requirements.ts';
import { resultMark } from '../annual-summary/summary-page.ts';
import { SECTION_OF_TEST, SECTIONS, type Grouping, type Section, type SelectedEvidence } from './evidence.ts';
import { Grade, nameResult } from '../../../contract/results.ts';

/** A file in the pack, the reason why there is none, or an entry that needs only its row in the index. */
export type Included = { path: string } | { reason: string } | { isListed: true };
export type IndexedEvidence = SelectedEvidence & { file: Included };

export interface PackIndex {
  organisation: string | null;
  summary: AnnualSummary;
  documents: { title: string; about: string; file: Included }[];
  evidence: IndexedEvidence[];
  grouping: Grouping;
}

const SECTION_TITLES: Readonly<Record<Section, string>> = {
  'restore-tests': 'Restore tests',
  recoveries: 'Rehearsals and live recoveries',
  exercises: 'Tabletop exercises',
  keys: 'Key ceremonies and verifications',
};
const CSS = `
a{color:var(--blue)} ul{margin:.25rem 0;padding-left:1.1rem} .contents td:first-child{width:15rem;font-weight:550} .contents td span{margin-right:.6rem}
.rows{font-size:11.5px;table-layout:fixed} .rows p{margin:0} .rows td{overflow-wrap:anywhere}
.rows th:nth-child(1){width:5.2rem} .rows th:nth-child(2){width:7.5rem} .rows th:nth-child(4){width:6.5rem}
`;
const HOW_TO_VERIFY =
  'Ask the sender for the verifier page (blackstart-verifier.html) and the twelve-word device key fingerprint, by another channel than this pack. Open the page in a browser, enter the words, and select the zip or this folder. The pack contains no verifier. Do not use a fingerprint printed in the pack: a forged pack would print its own.';

const countTests = (rows: readonly SelectedEvidence[]): number => rows.reduce((sum, row) => sum + row.earlier + 1, 0);

/** Lists everything that a reader could expect in the pack and will not find. */
export function listAbsent({ summary, documents, evidence, grouping }: PackIndex): string[] {
  const grouped = countTests(evidence) - evidence.length;
  const withoutReport = countTests(evidence.filter(({ file }) => 'reason' in file));
  const unsigned = evidence.filter(({ file, signers }) => 'path' in file && signers?.length === 0).length;
  const readBacks = evidence.filter(({ file }) => 'isListed' in file).length;
  const examples = summary.tests.filter(({ not_counted }) => not_counted === 'example').length;
  const counted = (count: number, one: string, many: string): string[] =>
    count === 0 ? [] : [pluralize(count, one, many)];
  return [
    ...documents.flatMap(({ title, file }) => ('reason' in file ? `${title}: not included. ${file.reason}` : [])),
    ...SECTIONS.filter((name) => !evidence.some((row) => row.section === name)).map(
      (name) => `${SECTION_TITLES[name]}: none are recorded in this period.`,
    ),
    ...counted(grouped, 'routine test is', 'routine tests are').map(
      (subject) =>
        `${subject} represented by a later one. To keep the pack small, it has the latest restore test of each backup, and the latest unsigned rehearsal of each runbook, for each ${grouping} and each result. summary.csv lists every test, and the sender can export any report.`,
    ),
    ...counted(withoutReport, 'entry has', 'entries have').map(
      (subject) => `${subject} no report. The lists give each reason.`,
    ),
    ...counted(readBacks, 'passed read-back of a single share is', 'passed read-backs of single shares are').map(
      (subject) => `${subject} only listed in this index. The sender can export any record.`,
    ),
    ...counted(unsigned, 'run report lacks', 'run reports lack').map(
      (subject) => `${subject} personal signatures. Like the test reports, each is signed only by the device key.`,
    ),
    ...counted(examples, 'test of a built-in example is', 'tests of built-in examples are').map(
      (subject) => `${subject} not included.`,
    ),
  ];
}

export function indexPaper(index: PackIndex): Paper {
  const { organisation, summary, documents, evidence } = index;
  const title = `Audit pack, ${summary.from} to ${summary.to}`;
  const sections = SECTIONS.map((name) => ({ name, rows: evidence.filter((row) => row.section === name) }));
  const contents = [
    ...documents.map(({ title: name, about, file }) =>
      'path' in file ? [h('a', { href: file.path }, name), about] : [name, statusMark('care', 'Not included')],
    ),
    ...sections.flatMap(({ name, rows }) => contentsOfSection(summary, name, rows)),
  ];
  const absent = listAbsent(index);
  const body = [
    sheetHeader(
      title,
      `Disaster recovery evidence${organisation === null ? '' : ` of ${organisation}`}. Dates are UTC.`,
    ),
    h('p.finding', NO_CLAIM),
    section('Contents', [renderTable(['Document', 'Summary'], contents, 'contents')]),
    section('Not in this pack', [
      absent.length === 0
        ? h('p', 'Every test that this laptop recorded in the period has its report in the pack.')
        : h(
            'ul',
            absent.map((text) => h('li', text)),
          ),
    ]),
    section('Verify this pack', [h('p', HOW_TO_VERIFY)]),
  ];
  const appendix = sections
    .filter(({ rows }) => rows.length > 0)
    .flatMap(({ name, rows }) => [
      h('h2', { id: name }, SECTION_TITLES[name]),
      renderTable(['Date', name === 'keys' ? 'Key' : 'System', 'Report', 'Result'], rows.map(evidenceRow), 'rows'),
    ]);
  return { title, body, appendix, css: CSS };
}

function contentsOfSection({ tests }: AnnualSummary, name: Section, rows: readonly IndexedEvidence[]): TableCell[][] {
  const row = (title: string, own: readonly RecordedTest[], entries: number): TableCell[] =>
    entries === 0
      ? [title, statusMark('care', 'None recorded')]
      : [h('a', { href: `#${name}` }, title), countResults(own, entries)];
  const own = tests.filter((test) => SECTION_OF_TEST[test.kind] === name && test.not_counted !== 'example');
  if (name !== 'keys') return [row(SECTION_TITLES[name], own, rows.length)];
  const ceremonies = own.filter(({ is_ceremony }) => is_ceremony === true);
  const others = own.filter((test) => !ceremonies.includes(test));
  return [
    row('Signed key ceremonies', ceremonies, ceremonies.length),
    row('Other key verifications', others, rows.length - ceremonies.length),
  ];
}

/**
 * Counts the summary's tests instead of the rows, because one test can have several rows: a read-back has one for
 * each share sheet, and a run has its signed revision and a later draft.
 */
function countResults(own: readonly RecordedTest[], entries: number): Element {
  const marks = [...Grade.options, null].flatMap((result) => {
    const count = own.filter((test) => (test.not_counted === null ? test.result : null) === result).length;
    if (count === 0) return [];
    return result === null
      ? statusMark('quiet', `${count} not counted`)
      : resultMark(result, `${count} ${nameResult(result)}`);
  });
  const listed = statusMark('quiet', `(${pluralize(entries, 'entry', 'entries')} below)`);
  return h('div', [...marks, ...(entries === own.length ? [] : [listed])].map(renderStatus));
}

function evidenceRow(row: IndexedEvidence): TableCell[] {
  const { at, system, title, detail, result, not_counted, signers, earlier, file } = row;
  const notes = [
    ...(earlier === 0
      ? []
      : [`Also represents ${pluralize(earlier, 'earlier test', 'earlier tests')} with this result.`]),
    ...(signers === undefined
      ? []
      : [signers.length === 0 ? 'No person signed it.' : `Signed by ${signers.join(', ')}.`]),
  ];
  const about = [
    h('p', 'path' in file ? h('a', { href: file.path }, title) : title),
    h('p.quiet', detail),
    ...(notes.length === 0 ? [] : [h('p', notes.join(' '))]),
    ...('reason' in file ? [h('p.care', `No report. ${file.reason}`)] : []),
  ];
  const mark = resultMark(result);
  return [
    at.slice(0, 10),
    system,
    h('div', about),
    not_counted === null
      ? mark
      : h('div', [
          h('p', result === 'failed' ? renderStatus(mark) : result),
          h('p.quiet', `Not counted: ${not_counted}`),
        ]),
  ];
}
