/**
 * Lays out the after-action report. Page one is a standalone summary for auditors and is truncated to fit on one sheet.
 */
import type { Element } from 'hast';
import { h } from 'hastscript';
import { renderPart, renderStatus } from '../../../base/document/render-part.ts';
import { sheetHeader, verdictLine } from '../../../base/document/sheet.ts';
import type { Paper } from '../../../base/document/paper.ts';
import { courseParts, describeNoGaps, evidenceParts, findingParts, NONE } from './parts.ts';
import {
  afterActionTitle,
  attendanceOf,
  authorOf,
  countAttendance,
  describeOccasion,
  facilitatorOf,
  formatMinute,
  gapsOf,
  improvementsOf,
  notesOf,
  NOTHING_WAS_RUN,
  objectivesOf,
  verdictOf,
  type Attendee,
  type TabletopReport,
} from './tabletop-report.ts';
import { shorten } from '../../../../contract/wording.ts';

const CSS = `
.after-action{overflow-wrap:anywhere} .after-action h1{font-size:20px} .after-action .exercise{margin-bottom:.5rem;padding:.1rem .75rem;letter-spacing:0}
.after-action .verdict{font-size:15px;margin:.5rem 0 .3rem} .after-action .verdict strong{font-size:17px} .after-action.gaps .verdict strong{color:var(--amber)}
.after-action h2.small{margin:.65rem 0 0} .after-action h2+p{margin-top:3px} .after-action h2 small{font-size:11px;font-weight:400;color:var(--t3);margin-left:.4rem}
.after-action table{table-layout:fixed;margin:0} .after-action .two{grid-template-columns:minmax(0,1fr) minmax(0,1fr)} .after-action .why{color:var(--t2)} .after-action .end{text-align:right}
.after-action .person{white-space:nowrap;display:inline-block;margin-right:.7rem;max-width:100%;overflow:hidden;text-overflow:ellipsis;vertical-align:bottom}
@media screen and (max-width:640px){.after-action .two{grid-template-columns:1fr}}
`;

/** Lines available on A4 for the scenario and the lists, excluding headings and the signature block. */
const LINES = 33;
/** A conservative estimate of characters per full-width line. */
const WIDTH = 108;
const MAX_STORY_LENGTH = 420;
const LINES_OF_CELL = 3;
const MAX_NAME_LENGTH = 40;
/**
 * Up to this many attendees get one row each, next to the decisions. Larger groups are listed inline across the page.
 */
const FEW_PEOPLE = 8;

/** `width` is a percentage of the page width. */
interface Column {
  width: number;
  class?: string;
}
type Cell = string | { length: number; element: Element };

interface PageList extends SheetList {
  id: string;
  title: string;
  remark: string;
  none: string;
  elements: Element[];
  /** The number of entries in each row. */
  sizes: number[];
  /** True if no text was truncated. */
  isWhole: boolean;
  columns: readonly Column[];
}

/** These sections are omitted from later pages if page one shows them in full. */
const REPEATED = ['objectives', 'decisions', 'strengths', 'gaps'];

export function afterActionPages(report: TabletopReport): Omit<Paper, 'title'> {
  const lists = pageLists(report);
  const story = shorten(report.exercise.scenario, MAX_STORY_LENGTH);
  const title = shorten(afterActionTitle(report), 120);
  const occasion = describeOccasion(report);
  const verdict = verdictOf(report);
  const used =
    extraVerdictLines(verdict.sentence) +
    rowHeight([story.length, WIDTH]) +
    1.5 * Math.floor(title.length / 56) +
    Math.floor(occasion.length / 90);
  const shown = fitRows(lists, LINES - used);
  const isComplete = ({ id, rows, isWhole }: PageList, count: number): boolean =>
    REPEATED.includes(id) && isWhole && count === rows.length;
  const complete = lists.filter((list) => isComplete(list, shown.get(list) ?? 0)).map(({ id }) => id);
  const bands = [...Map.groupBy(lists, ({ band }) => band).values()].map((band) =>
    h(
      'section',
      { class: band.length > 1 ? 'two' : undefined },
      band.map((list) => renderList(list, shown.get(list) ?? 0, complete.includes(list.id))),
    ),
  );
  const rest = [
    ...courseParts(report),
    ...findingParts(report).filter(({ id }) => !complete.includes(id)),
    ...evidenceParts(report),
  ];
  return {
    css: CSS,
    classes: ['after-action', ...(verdict.hasGaps ? ['gaps'] : [])],
    body: [
      h('p', { class: 'exercise' }, NOTHING_WAS_RUN),
      sheetHeader(title, occasion),
      verdictLine(verdict),
      h('p', [h('b', 'Scenario: '), story]),
      ...bands,
    ],
    appendix: rest.flatMap(renderPart),
  };
}

/** The page reserves two lines for the verdict, whose type is larger and whose column is narrower than the lists'. */
function extraVerdictLines(sentence: string): number {
  return 1.2 * Math.max(0, Math.ceil(sentence.length / 66) - 2);
}

function renderList(
  { id, title, remark, none, elements, sizes, columns }: PageList,
  count: number,
  isOnlyHere: boolean,
): Element {
  const more = sizes.slice(count).reduce((sum, size) => sum + size, 0);
  const total = columns.reduce((sum, { width }) => sum + width, 0);
  const widths = columns.map(({ width }) => h('col', { width: `${Math.round((100 * width) / total)}%` }));
  const rows = h('table', [h('colgroup', widths), h('tbody', elements.slice(0, count))]);
  return h('div', [
    h('h2', { class: 'small', id: isOnlyHere ? id : undefined }, [
      title,
      ...(remark === '' ? [] : [' ', h('small', remark)]),
    ]),
    elements.length === 0 ? h('p.quiet', none) : rows,
    ...(more === 0 ? [] : [h('p.quiet', `${more} more under “${title}” on a later page.`)]),
  ]);
}

type ListHead = Pick<PageList, 'title' | 'band' | 'weight' | 'none' | 'columns'> & {
  remark?: string;
  sizes?: number[];
};

function list(head: ListHead, rows: readonly (readonly Cell[])[]): PageList {
  const { columns, title } = head;
  const charactersOf = (index: number): number => ((columns[index]?.width ?? 100) * WIDTH) / 100 - 1;
  const mostOf = (index: number): number => Math.floor(LINES_OF_CELL * charactersOf(index));
  const cut = rows.map((row) =>
    row.map((cell, index) => (typeof cell === 'string' ? shorten(cell, mostOf(index)) : cell)),
  );
  return {
    remark: '',
    sizes: rows.map(() => 1),
    ...head,
    id: title.toLowerCase().replaceAll(' ', '-'),
    rows: cut.map((row) => rowHeight(...row.map((cell, index) => [cell.length, charactersOf(index)] as const))),
    elements: cut.map((row) =>
      h(
        'tr',
        row.map((cell, index) =>
          h('td', { class: columns[index]?.class }, [typeof cell === 'string' ? cell : cell.element]),
        ),
      ),
    ),
    isWhole: rows.every((row) => row.every((cell, index) => typeof cell !== 'string' || cell.length <= mostOf(index))),
  };
}

function pageLists(report: TabletopReport): PageList[] {
  const facilitator = facilitatorOf(report);
  const people = attendanceOf(report);
  const isMany = people.length > FEW_PEOPLE;
  const half = [{ width: 48 }];
  return [
    list(
      {
        title: 'Objectives',
        remark: facilitator === null ? '' : `exercise facilitated by ${shorten(facilitator, MAX_NAME_LENGTH)}`,
        band: 'objectives',
        weight: 4,
        none: NONE.objectives,
        columns: [{ width: 22 }, { width: 36 }, { width: 42, class: 'why' }],
      },
      objectivesOf(report).map(({ mark, text, reason }) => [{ length: 1, element: renderStatus(mark) }, text, reason]),
    ),
    list(
      {
        title: 'Decisions',
        remark: 'times are minutes from the start',
        band: isMany ? 'decisions' : 'people',
        weight: 1.5,
        none: NONE.decisions,
        columns: [
          { width: 8, class: 'why' },
          { width: isMany ? 72 : 27 },
          { width: isMany ? 20 : 13, class: 'why end' },
        ],
      },
      notesOf(report, 'decision').map((note) => [formatMinute(note.h_ms), note.text, authorOf(note)]),
    ),
    attendanceList(people, isMany),
    list(
      { title: 'Strengths', band: 'findings', weight: 1, none: NONE.strengths, columns: half },
      notesOf(report, 'strength').map(({ text }) => [text]),
    ),
    list(
      { title: 'Gaps', band: 'findings', weight: 1, none: describeNoGaps(report), columns: half },
      gapsOf(report).map((text) => [text]),
    ),
    list(
      {
        title: 'Improvement plan',
        remark: 'each row is tracked as an action item until it is closed',
        band: 'plan',
        weight: 2,
        none: NONE.improvements,
        columns: [{ width: 55 }, { width: 20 }, { width: 17, class: 'why' }, { width: 8, class: 'why end' }],
      },
      improvementsOf(report).map(({ title, owner, due, status }) => [
        title,
        owner ?? 'unassigned',
        due === null ? 'no due date' : `by ${due}`,
        status,
      ]),
    ),
  ];
}

/** Lists people with partial or no attendance first, so that truncation never hides them. */
function attendanceList(all: readonly Attendee[], isMany: boolean): PageList {
  const width = isMany ? 100 : 48;
  const labelOf = ({ role, remark }: Attendee): string =>
    shorten(remark === '' ? role : `${role}; ${remark}`, remark === '' ? MAX_NAME_LENGTH : 2 * MAX_NAME_LENGTH);
  const lengthOf = (one: Attendee): number => shorten(one.name, MAX_NAME_LENGTH).length + labelOf(one).length + 3;
  const draw = (one: Attendee): Element =>
    h('span', { class: isMany && one.remark === '' ? 'person' : undefined }, [
      `${shorten(one.name, MAX_NAME_LENGTH)} `,
      h('span', { class: one.remark === '' ? 'quiet' : 'care' }, `${labelOf(one)} `),
    ]);
  const rows: Attendee[][] = [];
  for (const one of all.toSorted((a, b) => Number(a.remark === '') - Number(b.remark === ''))) {
    const row = rows.at(-1) ?? [];
    const isRoom = [...row, one].reduce((sum, other) => sum + lengthOf(other), 0) <= (width * WIDTH) / 100;
    if (isMany && isRoom && row[0]?.remark === '') row.push(one);
    else rows.push([one]);
  }
  return list(
    {
      title: 'Attendance',
      remark: all.length === 0 ? '' : countAttendance(all),
      band: 'people',
      weight: 4,
      none: NONE.attendance,
      columns: [{ width }],
      sizes: rows.map(({ length }) => length),
    },
    rows.map((row) => [
      { length: row.reduce((sum, one) => sum + lengthOf(one), 0) - 1, element: h('span', row.map(draw)) },
    ]),
  );
}

// Calculates how many rows of each list fit on page one. Signed files are rendered without a browser, so heights are
// estimated from character counts.

interface SheetList {
  /** The height of each row, in lines. */
  rows: readonly number[];
  /** A list with weight 2 can be twice as tall as one with weight 1 before it loses a row. */
  weight: number;
  /** Lists in the same band are laid out side by side. */
  band: string;
}

/** Extra row height for padding and the border, in lines. */
const ROW_PADDING = 0.32;
/** Height of the note that counts the omitted rows, in lines. */
const MORE_LINE = 1.3;

/** @param cells For each cell, its text length and the number of characters per line. */
function rowHeight(...cells: (readonly [number, number])[]): number {
  return Math.max(1, ...cells.map(([length, width]) => Math.ceil(length / width))) + ROW_PADDING;
}

/** Returns the number of rows to show for each list. A non-empty list always shows at least one. */
function fitRows(lists: readonly SheetList[], lines: number): Map<SheetList, number> {
  const shown = new Map(lists.map((list) => [list, Math.min(list.rows.length, Math.ceil(lines))]));
  const countOf = (list: SheetList): number => shown.get(list) ?? 0;
  const heightOf = (list: SheetList): number =>
    list.rows.slice(0, countOf(list)).reduce((sum, row) => sum + row, countOf(list) < list.rows.length ? MORE_LINE : 0);
  const bands = [...Map.groupBy(lists, ({ band }) => band).values()];
  const tallestOf = (band: readonly SheetList[]): SheetList[] =>
    band.toSorted((a, b) => heightOf(b) - heightOf(a)).slice(0, 1);
  for (;;) {
    const tallest = bands.flatMap(tallestOf);
    const [next] = tallest
      .filter((list) => countOf(list) > 1)
      .sort((a, b) => heightOf(b) / b.weight - heightOf(a) / a.weight);
    if (next === undefined || tallest.reduce((sum, list) => sum + heightOf(list), 0) <= lines) return shown;
    shown.set(next, countOf(next) - 1);
  }
}
