/** Selects the column that dates a table's rows, and summarises its values. The patterns are also valid in SQL. No side effects. */
import { z } from 'zod';
import { shellText } from '../../../contract/quoting.ts';
import { DATABASE_LIMITS, type MeasuredTable } from '../core/measured-content.ts';

export const WRITTEN = /creat|updat|modif|insert|chang|edit/iu;
export const CREATED = /^(date_?)?(creat|insert)/iu;
const PLANNED = /expir|until|deadline|schedul|birth|renew|(^|[^a-z])(due|next|valid|ends?|dob|born)([^a-z]|$)/iu;
const TIME_NAME =
  /(^|[^a-z])((at|on|ts|when|unix|day)$|date)|time|created|updated|modified|edited|changed|added|placed/iu;
const REFERENCE = /(by|id)$/iu;

/** Rows are grouped by the logarithm of their age in minutes, times this. Each group is 28 % older than the next. */
const AGE_SCALE = 4;

/** Defines these values for a measuring script. */
export const DATE_VARIABLES = [
  `written_name=${shellText(WRITTEN.source)}`,
  `created_name=${shellText(CREATED.source)}`,
  `planned_name=${shellText(PLANNED.source)}`,
  `time_name=${shellText(TIME_NAME.source)}`,
  `reference_name=${shellText(REFERENCE.source)}`,
  `age_scale=${AGE_SCALE}`,
].join('\n');

const toWords = (column: string): string => column.replace(/(?<=[a-z])(?=[A-Z])/gu, '_').replace(/\W$/u, '');

/** Such a column does not record when a row was written. */
export const isPlanned = (column: string): boolean => PLANNED.test(toWords(column));

/** Numeric and text columns count as timestamps only if their name suggests it, because IDs can also have ten digits. */
export const isTimeName = (column: string): boolean =>
  TIME_NAME.test(toWords(column)) && !REFERENCE.test(toWords(column));

export function selectDateColumn(columns: readonly string[]): string | undefined {
  const usable = columns.filter((column) => !isPlanned(column));
  return usable.find((column) => CREATED.test(column)) ?? usable.find((column) => WRITTEN.test(column)) ?? usable[0];
}

/** What a script prints for one group of rows. The times are Unix seconds. */
export const DateLine = z.object({
  dated: z.string(),
  in: z.string(),
  column: z.string(),
  first: z.number(),
  last: z.number(),
  rows: z.number(),
});
type DateGroup = Omit<z.infer<typeof DateLine>, 'dated' | 'in'>;

export function datesOfGroups(groups: readonly DateGroup[] = []): MeasuredTable['dates'] {
  const column = groups[0]?.column;
  if (column === undefined || isPlanned(column)) return undefined;
  const spans = groups.map(({ first, last, rows }) => ({
    first: Math.floor(first) * 1000,
    last: Math.floor(last) * 1000,
    rows,
  }));
  return { column, spans: spans.toSorted((a, b) => a.first - b.first).slice(-DATABASE_LIMITS.spans) };
}

/** Groups the values as the scripts do. All times are Unix seconds. */
export function datesOfValues(column: string, values: readonly number[], now: number): MeasuredTable['dates'] {
  const sorted = values.filter((value) => value > 0).toSorted((a, b) => a - b);
  const byAge = Map.groupBy(sorted, (value) => Math.floor(AGE_SCALE * Math.log1p(Math.max(0, now - value) / 60)));
  return datesOfGroups(
    [...byAge.values()].map((group) => ({ column, first: group[0] ?? 0, last: group.at(-1) ?? 0, rows: group.length })),
  );
}
