/** SQL that holds a loaded database against its backup. It prints a line for each table that has fewer rows, and one at its end. */
import type { CountedTable } from '../../../contract/prove.ts';
import { ALL_COUNTED } from '../../runbooks/format/system/restore/restore-spelling.ts';
import type { ServerClient } from '../contents/server-client.ts';

export function countScript(
  client: ServerClient,
  tables: readonly Pick<CountedTable, 'name' | 'rows' | 'query'>[],
): string {
  const lines = tables.map(
    ({ name, rows, query }) =>
      `SELECT '${name.replace(/['\\\p{Cc}]/gu, '_')}' FROM (SELECT 1) one WHERE (${query}) < ${rows};`,
  );
  return [client.beforeCounting, ...lines, `SELECT '${ALL_COUNTED}';`, ''].join('\n');
}
