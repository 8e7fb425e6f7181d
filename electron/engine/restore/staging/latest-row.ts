/**
 * Queries the timestamp of the latest row in a temporary database. A result that is not a timestamp may be sensitive
 * data, so it is never returned.
 */
import { parseCapturedValue } from '../../base/assertion/capture.ts';
import { queryFaultWithoutValues } from '../../backups/core/without-values.ts';
import type { RestoredQuery } from '../../backups/contents/count-tables.ts';
import { QueryFailed } from '../../backups/core/restored.ts';

export type LatestRow = { at: string; hasZone: boolean } | { problem: string };

export async function askLatestRow(query: RestoredQuery, sql = ''): Promise<LatestRow | undefined> {
  if (sql.trim() === '') return undefined;
  try {
    return readTime((await query(sql)).trim());
  } catch (thrown) {
    if (!(thrown instanceof QueryFailed)) throw thrown;
    return { problem: `the query failed: ${queryFaultWithoutValues(thrown)}` };
  }
}

function readTime(answer: string): LatestRow {
  if (/^\d{10}(?:\.\d+|\d{3})?$/u.test(answer)) {
    const number = Number(answer);
    return { at: new Date(number > 1e12 ? number : number * 1000).toISOString(), hasZone: true };
  }
  for (const added of ['', 'Z', 'T00:00:00Z']) {
    const read = parseCapturedValue(`${answer}${added}`, 'datetime');
    if (!('problem' in read)) return { at: read.text, hasZone: added === '' };
  }
  return { problem: 'the result is not a single timestamp' };
}
