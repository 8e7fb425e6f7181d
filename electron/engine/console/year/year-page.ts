/**
 * Renders the signed annual report. The first page has the requirements, monthly results and gaps, and the test list
 * follows.
 */
import type { Element } from 'hast';
import { h } from 'hastscript';
import { capitalize, pluralize } from '../../../contract/wording.ts';
import type { RecordedTest, TestKind, YearReport } from '../../../contract/year.ts';
import { statusMark } from '../../base/document/block.ts';
import { renderStatus, renderTable, type TableCell } from '../../base/document/render-part.ts';
import { sheetHeader } from '../../base/document/sheet.ts';
import type { Journal } from '../../record/journal/journal.ts';
import { section, signPaper } from '../../reports/signed-pages/paper.ts';
import { dayOf, isCounted, REQUIRED_KINDS } from './build-year.ts';
import { EDITIONS, NO_CLAIM, TEST_NAMES } from './requirements.ts';

const CSS = `
.clauses td:first-child{font-weight:600;width:5.5rem} .clauses td:last-child{width:12rem} .clauses p{margin:0} .clauses b{font-weight:600}
.months{font-size:10.5px} .months :is(td,th):not(:first-child){text-align:center;padding-right:0;white-space:normal} .months span{display:block} .months td:first-child{white-space:nowrap}
.gaps td:first-child{font-weight:550;width:26%} .gaps td,.tests td:nth-child(3){overflow-wrap:anywhere}
.tests{font-size:11px} .tests p{margin:0} .tests td:first-child{width:5rem} .editions{font-size:10.5px}
`;
const TONES = { passed: 'good', failed: 'bad', inconclusive: 'care' } as const;
const MOST_GAPS = 7;
/** A year that does not start on the first of a month spans thirteen calendar months. */
const MOST_MONTHS = 13;

export function summariseYear({ tests, systems, gaps }: YearReport): string {
  const counted = tests.filter(isCounted);
  const results = Object.keys(TONES).map(
    (result) => `${counted.filter((test) => test.result === result).length} ${result}`,
  );
  const left = [...Map.groupBy(tests, ({ not_counted }) => not_counted)].flatMap(([why, { length }]) =>
    why === null ? [] : `${length} (${why})`,
  );
  return `${pluralize(counted.length, 'test', 'tests')} of ${pluralize(systems.length, 'system', 'systems')}: ${results.join(', ')}. ${pluralize(gaps.length, 'gap', 'gaps')}.${left.length === 0 ? '' : ` Not counted: ${left.join(', ')}.`}`;
}

/** @throws EngineError `waiting` while the device key is locked. */
export function signYearPage(journal: Journal, year: YearReport): string {
  const title = `Recovery tests, ${year.from} to ${year.to}`;
  const gaps = [...Map.groupBy(year.gaps, ({ text }) => text)].map(([text, same]) => [
    same.map(({ system }) => system).join(', '),
    text,
  ]);
  const gapTable = (rows: string[][]): Element => renderTable(['System', 'Gap'], rows, 'gaps');
  const moreGaps = gaps.slice(MOST_GAPS);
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
    section('Passed (✓) and failed (×) tests over time', [monthTable(year)]),
    section('Gaps', [
      gaps.length === 0
        ? h('p', 'No gaps were found for the systems on this laptop.')
        : gapTable(gaps.slice(0, MOST_GAPS)),
      ...(moreGaps.length === 0 ? [] : [h('p.bad', `${moreGaps.length} more on the next page.`)]),
    ]),
  ];
  const appendix = [
    ...(moreGaps.length === 0 ? [] : [section('Gaps (continued)', [gapTable(moreGaps)])]),
    ...testList('Tests', year.tests.filter(isCounted)),
    ...testList(
      'Not counted',
      year.tests.filter((test) => !isCounted(test)),
    ),
  ];
  return signPaper(journal, { title, body, appendix, css: CSS });
}

function requirementRow({ requirements, tests, gaps }: YearReport, kind: TestKind): TableCell[] {
  const clauses = requirements
    .filter((one) => one.kind === kind)
    .map(({ framework, clause, asks }) => h('p', [h('b', `${framework} ${clause}`), ` ${asks}`]));
  const held = tests.filter((test) => test.kind === kind && isCounted(test));
  const last = held.at(-1);
  const open = gaps.filter((gap) => gap.kind === kind).length;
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
    ...(last === undefined
      ? []
      : [h('p.quiet', `Latest: ${dayOf(last)}, ${last.result}`), h('p.quiet', `By: ${last.by}`)]),
  ];
  return [capitalize(TEST_NAMES[kind]), h('div', clauses), h('div', found)];
}

function monthTable({ from, to, tests }: YearReport): Element {
  const months: string[] = [];
  for (const day = new Date(from.slice(0, 7)); day <= new Date(to); day.setUTCMonth(day.getUTCMonth() + 1))
    months.push(day.toISOString().slice(0, 7));
  const isByYear = months.length > MOST_MONTHS;
  const columns = isByYear ? [...new Set(months.map((month) => month.slice(0, 4)))] : months;
  const cell = (kind: TestKind, column: string): Element => {
    const marks = (['passed', 'failed'] as const).flatMap((result) => {
      const { length } = tests.filter(
        (test) => isCounted(test) && test.kind === kind && test.result === result && test.at.startsWith(column),
      );
      return length === 0 ? [] : renderStatus(statusMark(TONES[result], String(length)));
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

/** Groups a backup's passed restore tests by month. Otherwise nightly tests would fill many pages. */
function testList(title: string, tests: readonly RecordedTest[]): Element[] {
  const groups = Map.groupBy(tests, (test) =>
    test.kind === 'restore' && test.result === 'passed' ? `${test.subject} ${test.by} ${test.at.slice(0, 7)}` : test,
  );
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
        test.system,
        h('div', what),
        test.by,
        test.not_counted ?? statusMark(TONES[test.result], test.result),
      ],
    ];
  });
  return rows.length === 0
    ? []
    : [section(title, [renderTable(['Date (UTC)', 'System', 'Test', 'By', 'Result'], rows, 'tests')])];
}
