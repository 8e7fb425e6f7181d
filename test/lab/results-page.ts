/**
 * Updates the table in docs/dev/rehearsals.md. `npm run rehearse` generates it, so the page only shows measured
 * results.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { ROOT } from '../integration/command-line.ts';
import { cellsOf, HEADINGS, type Row } from './table.ts';

const PAGE = join(ROOT, 'docs', 'dev', 'rehearsals.md');
const BEGIN = '<!-- results: npm run rehearse writes what stands between these two lines -->\n';
const END = '<!-- end of results -->';

/** @param names names of all rehearsals, in table order */
export function updateResultsPage(rows: readonly Row[], names: readonly string[]): void {
  const measured = `${new Date().toISOString().slice(0, 10)}, ${availableParallelism()} cores`;
  writeFileSync(PAGE, withResults(readFileSync(PAGE, 'utf8'), rows, { names, measured }));
}

/**
 * Returns the page with these rows merged into its table. Rehearsals that were not run or were skipped on this machine
 * keep their existing rows. Rows of rehearsals that no longer exist are removed.
 */
export function withResults(
  page: string,
  rows: readonly Row[],
  { names, measured }: { names: readonly string[]; measured: string },
): string {
  const [begin, end] = [page.indexOf(BEGIN), page.indexOf(END)];
  if (begin < 0 || end < begin)
    throw new Error(`docs/dev/rehearsals.md has no place for the results. Put back these two lines:\n${BEGIN}${END}`);
  const headings = [...HEADINGS, 'measured'];
  const lines = linesByName(page.slice(begin + BEGIN.length, end), headings);
  for (const row of rows)
    if (row.result !== 'left out' || !lines.has(row.rehearsal))
      lines.set(row.rehearsal, tableLine([...cellsOf(row), row.figures === undefined ? '–' : measured]));
  const table = [
    tableLine(headings),
    `|${headings.map(() => '---|').join('')}`,
    ...names.flatMap((name) => lines.get(name) ?? []),
  ];
  return `${page.slice(0, begin)}${BEGIN}${table.join('\n')}\n${page.slice(end)}`;
}

/** Returns the table rows keyed by their first cell. Cells are matched by heading, so values survive column changes. */
function linesByName(table: string, headings: readonly string[]): Map<string, string> {
  const [former = [], ...rows] = table
    .split('\n')
    .filter((line) => line.startsWith('|'))
    .map((line) => line.split('|').map((cell) => cell.trim()));
  return new Map(
    rows.map((cells) => [cells[1] ?? '', tableLine(headings.map((one) => cells[former.indexOf(one)] ?? '–'))]),
  );
}

function tableLine(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`;
}
