/** Reads the dates of a table's latest rows from its pages. It accepts the same values as a restore test. */
import { attempt } from '../../base/platform/attempt.ts';
import type { MeasuredTable } from '../../backups/core/measured-content.ts';
import { datesOfValues, isTimeName, selectDateColumn } from '../../backups/contents/row-dates.ts';
import { parseRecord, readCell, type Tree } from './b-tree.ts';
import type { Pages } from './pages.ts';

const DATED_PAGES = 256;
const MAX_DEFINITION = 16_384;
const TOKEN = /--.*|\/\*[^]*?\*\/|(?:"[^"]*")+|(?:'[^']*')+|(?:`[^`]*`)+|\[[^\]]*\]|[\p{L}\w$]+|\S/gu;
const TIMESTAMP = /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::\d\d)?)(?:\.\d+)? ?(Z|[+-]\d\d:\d\d)?)?$/u;

/** Returns the columns in the order of a record, which lacks the virtual ones. */
function listColumns(sql: string): { name: string; type: string }[] {
  const definitions: string[][] = [[]];
  let depth = 0;
  for (const token of sql.slice(0, MAX_DEFINITION).match(TOKEN) ?? []) {
    if (token === '(') depth += 1;
    else if (token === ')') depth -= 1;
    else if (depth !== 1 || /^(?:--|\/\*)/u.test(token)) continue;
    else if (token === ',') definitions.push([]);
    else definitions.at(-1)?.push(token);
  }
  return definitions
    .filter((words) => !/^(?:constraint|primary|unique|check|foreign)\b| as\b(?! stored)/iu.test(words.join(' ')))
    .map(([name = '', type = '']) => ({ name: name.replace(/^["'`[]|["'`\]]$/gu, ''), type }));
}

function toSeconds(value: string | number = 0): number {
  if (typeof value === 'number') return [value, value / 1e3, value / 1e6].find((one) => one >= 1e9 && one < 1e10) ?? 0;
  const [, day, time = '00:00', zone = 'Z'] = TIMESTAMP.exec(value) ?? [];
  return day === undefined ? 0 : Date.parse(`${day}T${time}${zone}`) / 1000;
}

/** @param sql The statement that creates the table. */
export function readDates(pages: Pages, { leaves }: Tree, sql: string, nowMs: number): MeasuredTable['dates'] {
  const columns = listColumns(sql);
  const dated = columns.filter(({ name, type }) => /date|time/iu.test(type) || isTimeName(name));
  const column = selectDateColumn(dated.map(({ name }) => name));
  if (column === undefined) return undefined;
  const index = columns.findIndex(({ name }) => name === column);
  const decoder = new TextDecoder(pages.encoding);
  const values = leaves.slice(-DATED_PAGES).flatMap((leaf) =>
    leaf.cells.map((offset) => {
      const { rowid, local } = readCell(leaf, offset, pages.usableBytes);
      // A table without rowids stores its columns in another order.
      if (rowid === undefined) return 0;
      // The value may be on an overflow page, or the row may be older than the column.
      const record = attempt(() => parseRecord(local, index + 1, (text) => decoder.decode(text)));
      return toSeconds(record?.[index]);
    }),
  );
  return datesOfValues(column, values, nowMs / 1000);
}
