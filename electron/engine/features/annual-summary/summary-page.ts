/**
 * Lays out the annual report. The first page has the requirements, monthly results and gaps, and the test list
 * follows.
 */
import type { Element } from 'hast';
import { h } from 'hastscript';
import { capitalize, pluralize, systemName } from '../../../contract/wording.ts';
import type { RecordedTest, TestKind, AnnualSummary } from '../../../contract/annual-summary.ts';
import { statusMark, type StatusMark } from '../../base/document/block.ts';
import { renderStatus, renderTable, type TableCell } from '../../base/document/render-part.ts';
import { sheetHeader } from '../../base/document/sheet.ts';
import type { Paper } from '../../base/document/paper.ts';
import { section, SIGN_MANUALLY } from '../../reports/signed-pages/paper.ts';
import { dayOf, isCounted, isRead, REQUIRED_KINDS } from './build-summary.ts';
import { EDITIONS, NO_CLAIM, TEST_NAMES } from './requirements.ts';
import { NOBODY } from './testers.ts';
import { Grade, nameResult } from '../../../contract/results.ts';

const CSS = `
.clauses td:first-child{font-weight:600;width:5.5rem} .clauses td:last-child{width:12rem} .clauses p{margin:0} .clauses b{font-weight:600}
.months{font-size:10.5px} .months :is(td,th):not(:first-child){text-align:center;padding-right:0;white-space:normal} .months span{display:block} .months td:first-child{white-space:nowrap}
.gaps td:first-child{font-weight:550;width:26%} .gaps td,.tests td:nth-child(3){overflow-wrap:anywhere}
.tests{font-size:11px} .tests p{margin:0} .tests td:first-child{width:5rem} .editions{font-size:10.5px}
`;
const TONES = { passed: 'good', failed: 'bad', inconclusive: 'care' } as const;
const MAX_GAPS = 7;
/** A year that does not start on the first of a month spans thirteen calendar months. */
const MAX_MONTHS = 13;

/** Replaces system ids, which may be a list, with the names that the window shows. */
const ABOUT_DRAFTS =
  'A draft runbook is one that its owner has not finished. Rehearsing it does not count as testing the recovery plan.';

export function nameSystems({ systems }: AnnualSummary, ids: string): string {
  return ids
    .split(', ')
    .map((id) => (systems.includes(id) ? systemName(id) : id))
    .join(', ');
}

export function summariseYear({ tests, systems, gaps, overdue }: AnnualSummary): string {
  const counted = tests.filter(isCounted);
  const results = Grade.options.map(
    (result) => `${counted.filter((test) => test.result === result).length} ${nameResult(result)}`,
  );
  const left = [...Map.groupBy(tests, ({ not_counted }) => not_counted)].flatMap(([why, { length }]) =>
    why === null ? [] : `${length} (${why})`,
  );
  const late =
    overdue.length === 0 ? '' : ` ${pluralize(overdue.length, 'overdue action item', 'overdue action items')}.`;
  return `${pluralize(counted.length, 'test', 'tests')} of ${pluralize(systems.length, 'system', 'systems')}: ${results.join(', ')}. ${pluralize(gaps.length, 'gap', 'gaps')}.${late}${left.length === 0 ? '' : ` Not counted: ${left.join(', ')}.`}`;
}

export function summaryPaper(year: AnnualSummary): Paper {
  const title = `Recovery tests, ${year.from} to ${year.to}`;
  const gaps = [...Map.groupBy(year.gaps, ({ text }) => text)].map(([text, same]) => [
    same.map(({ system }) => nameSystems(year, system)).join(', '),
    text,
  ]);
  const gapTable = (rows: string[][]): Element => renderTable(['System', 'Gap'], rows, 'gaps');
  const moreGaps = gaps.slice(MAX_GAPS);
  const body = [
    sheetHeader(title, summariseYear(year)),
    h('p.finding', NO_CLAIM),
    section('Requirements and tests', [
      renderTable(
        ['Test', 'Required by', 'Results in this period'],
        REQUIRED_KINDS.map((kind) => requirementRow(year, kind)),
        'clauses',
      ),
      h('p.quiet.editions', EDITIONS),
    ]),
    section('Tests over time: passed (✓), failed (×), not verified (?)', [monthTable(year)]),
    section('Gaps', [
      gaps.length === 0
        ? h('p', 'No gaps were found for the systems on this laptop.')
        : gapTable(gaps.slice(0, MAX_GAPS)),
      ...(moreGaps.length === 0 ? [] : [h('p.bad', `${moreGaps.length} more on the next page.`)]),
    ]),
  ];
  const appendix = [
    ...(moreGaps.length === 0 ? [] : [section('Gaps (continued)', [gapTable(moreGaps)])]),
    ...overdueList(year),
    ...testList(year, 'Tests', year.tests.filter(isCounted)),
    ...testList(
      year,
      'Not counted',
      year.tests.filter((test) => !isCounted(test)),
    ),
    ...(year.tests.some(({ not_counted }) => not_counted === 'draft runbook') ? [h('p.quiet', ABOUT_DRAFTS)] : []),
  ];
  return { title, body, appendix, css: CSS, signers: SIGN_MANUALLY };
}

function requirementRow({ requirements, tests, gaps }: AnnualSummary, kind: TestKind): TableCell[] {
  const clauses = requirements
    .filter((one) => one.kind === kind)
    .map(({ framework, clause, asks }) => h('p', [h('b', `${framework} ${clause}`), ` ${asks}`]));
  const held = tests.filter((test) => test.kind === kind && isCounted(test));
  const last = held.at(-1);
  const open = gaps.filter((gap) => gap.kind === kind).length;
  const inconclusive = held.filter(({ result }) => result === 'inconclusive').length;
  const read = tests.filter((test) => test.kind === kind && isRead(test)).length;
  const found = [
    h('p', [
      renderStatus(
        open === 0 ? statusMark('good', 'All systems tested') : statusMark('bad', pluralize(open, 'gap', 'gaps')),
      ),
    ]),
    h(
      'p',
      last === undefined
        ? 'No tests'
        : `${held.filter(({ result }) => result === 'passed').length} of ${held.length} passed`,
    ),
    ...(inconclusive === 0 ? [] : [h('p.care', `${inconclusive} ${nameResult('inconclusive')}`)]),
    ...(read === 0 ? [] : [h('p.quiet', `${read} more read, not restored`)]),
    ...(last === undefined
      ? []
      : [h('p.quiet', `Latest: ${dayOf(last)}, ${nameResult(last.result)}`), h('p.quiet', `By: ${last.by}`)]),
  ];
  return [capitalize(TEST_NAMES[kind]), h('div', clauses), h('div', found)];
}

export function resultMark(result: Grade, text = nameResult(result)): StatusMark {
  return result === 'inconclusive' ? statusMark(TONES[result], text, '?') : statusMark(TONES[result], text);
}

function monthTable({ from, to, tests }: AnnualSummary): Element {
  const months: string[] = [];
  for (const day = new Date(from.slice(0, 7)); day <= new Date(to); day.setUTCMonth(day.getUTCMonth() + 1))
    months.push(day.toISOString().slice(0, 7));
  const isByYear = months.length > MAX_MONTHS;
  const columns = isByYear ? [...new Set(months.map((month) => month.slice(0, 4)))] : months;
  const cell = (kind: TestKind, column: string): Element => {
    const marks = Grade.options.flatMap((result) => {
      const { length } = tests.filter(
        (test) => isCounted(test) && test.kind === kind && test.result === result && test.at.startsWith(column),
      );
      return length === 0 ? [] : renderStatus(resultMark(result, String(length)));
    });
    return marks.length === 0 ? h('span.quiet', '–') : h('div', marks);
  };
  const labels = isByYear
    ? columns
    : columns.map((month) => new Date(month).toLocaleString('en-US', { month: 'short', timeZone: 'UTC' }));
  return renderTable(
    ['Test', ...labels],
    REQUIRED_KINDS.map((kind) => [capitalize(TEST_NAMES[kind]), ...columns.map((column) => cell(kind, column))]),
    'months',
  );
}

function overdueList(year: AnnualSummary): Element[] {
  const rows = year.overdue.map(({ due, system, title, severity, owner }) => [
    due,
    nameSystems(year, system),
    title,
    severity ?? NOBODY,
    owner ?? NOBODY,
  ]);
  const head = ['Due', 'System', 'Action item', 'Severity', 'Owner'];
  return rows.length === 0 ? [] : [section(`Action items overdue on ${year.to}`, [renderTable(head, rows, 'tests')])];
}

/**
 * Groups a backup's restore tests by month if they passed, or were inconclusive for the same reason. Otherwise nightly
 * tests would fill many pages.
 */
function testList(year: AnnualSummary, title: string, tests: readonly RecordedTest[]): Element[] {
  const groups = Map.groupBy(tests, (test) => {
    const { kind, subject, by, at, result, detail, not_counted } = test;
    if (kind !== 'restore' || result === 'failed') return test;
    return JSON.stringify([subject, by, at.slice(0, 7), not_counted, result === 'passed' ? null : detail]);
  });
  const rows = [...groups.values()].flatMap(([test, ...later]) => {
    if (test === undefined) return [];
    const last = later.at(-1);
    const what = [
      h('p', last === undefined ? test.title : `${test.title}, and ${later.length} more up to ${dayOf(last)}`),
      h('p.quiet', `${test.detail} (${test.reference})`),
    ];
    return [
      [
        dayOf(test),
        test.kind === 'key' ? '–' : nameSystems(year, test.system),
        h('div', what),
        test.by,
        test.not_counted ?? resultMark(test.result),
      ],
    ];
  });
  return rows.length === 0
    ? []
    : [section(title, [renderTable(['Date (UTC)', 'System', 'Test', 'By', 'Result'], rows, 'tests')])];
}
