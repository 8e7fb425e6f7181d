/** Finds the values that an application has encrypted, by the prefix that it gives them. */
import { listColumns, type RestoredQuery, toDisplayName } from '../../backups/contents/count-tables.ts';
import type { SqlDialect } from '../../backups/contents/sql-dialects.ts';
import { textOf } from './verify-chain.ts';

const ROWS_PER_TABLE = 20;
const LONGEST_VALUE = 100_000;
/** A column of SQLite may have no type. */
const MAY_HOLD_TEXT = /char|text|json|clob|string|^$/u;

/**
 * A value counts if it fills its column or a JSON string. A text that only mentions the prefix does not.
 * @param history A table that may keep values of earlier keys.
 * @throws QueryFailed
 */
export async function findByPrefix(
  prefix: string,
  history: string | undefined,
  dialect: SqlDialect,
  query: RestoredQuery,
): Promise<string[]> {
  const whole = new RegExp(
    String.raw`(?<=^|")${prefix.replaceAll(/[\\^$.*+?()[\]{}|/]/gu, '\\$&')}[\w+/=-]{16,}(?=$|["\\])`,
    'gu',
  );
  const pattern = dialect.text(`%${prefix}%`);
  const found = new Set<string>();
  for (const [table, columns] of await listColumns(dialect, query)) {
    const texts = columns
      .filter(({ type }) => MAY_HOLD_TEXT.test(type))
      .map(({ name }) => dialect.json(dialect.quote(name), LONGEST_VALUE));
    if (texts.length === 0 || toDisplayName(table) === history) continue;
    const filter = texts.map((text) => `${text} LIKE ${pattern}`).join(' OR ');
    const answer = await query(
      `SELECT ${texts.join(', ')} FROM ${dialect.quote(table)} WHERE ${filter} LIMIT ${ROWS_PER_TABLE}`,
    );
    for (const cell of answer.split(/[\t\n]/u)) for (const [value] of textOf(cell).matchAll(whole)) found.add(value);
  }
  return [...found];
}
