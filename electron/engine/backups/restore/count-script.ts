/**
 * Generates SQL that compares a loaded database with its backup. It prints one line per table that has too few rows,
 * followed by an end marker.
 */
import type { CountedTable } from '../../../contract/prove.ts';
import { ALL_COUNTED } from '../../databases/core/load-target.ts';
import type { ServerClient } from '../contents/server-client.ts';

/** @param tables a table with a `part` is counted in the database of that name */
export function countScript(
  client: ServerClient,
  tables: readonly Pick<CountedTable, 'name' | 'rows' | 'query' | 'part'>[],
): string {
  const lines = [...Map.groupBy(tables, ({ part }) => part)].flatMap(([database, own]) => [
    ...(database === undefined ? [] : [client.useDatabase(database)]),
    client.beforeCounting,
    ...own.map(({ name, rows, query }) => {
      const label = `${database === undefined ? '' : `${database}.`}${name}`.replace(/['\\\p{Cc}]/gu, '_');
      return `SELECT '${label}' FROM (SELECT 1) one WHERE (${query}) < ${rows};`;
    }),
  ]);
  return [...lines, `SELECT '${ALL_COUNTED}';`, ''].join('\n');
}
