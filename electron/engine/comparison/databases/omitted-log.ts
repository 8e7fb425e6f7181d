/** Finds a backup job that copies an open SQLite database without its write-ahead log. No side effects. */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { isPlainCopy } from '../../databases/sqlite/file-version.ts';
import { different } from '../rows.ts';
import { cellsOf } from './compare-tables.ts';
import type { DatabasePair } from './timeline.ts';

const NOTE =
  'it was copied without its -wal file, so it may lack the latest changes. Create the backup with: sqlite3 FILE ".backup COPY"';

/**
 * A log does not date its commits, so a single write after the backup hides which of them the backup should have.
 * The way in which it was copied is a risk in any case.
 * @param rows The comparison of the tables.
 */
export function withOmittedLog(rows: ComparisonRow[], pair: DatabasePair): ComparisonRow[] {
  const { wanted, found, timeline } = pair;
  const log = timeline.after?.open_log;
  const copy = found.file_without_log;
  if (log === undefined || copy === undefined || !isPlainCopy(copy, log.file)) return rows;
  if (log.complete_at !== undefined && log.complete_at <= timeline.cutoff) return rows;
  const results = new Set(rows.map(({ result }) => result));
  // SQLite removes the log when it closes the database, so a copy from before this log began is complete.
  const isAtRisk = log.created_at === undefined ? results.has('not-compared') : log.created_at < timeline.cutoff;
  if (!isAtRisk || results.has('different')) return rows;
  const cells = cellsOf(pair);
  const difference = { identity: [wanted.item, 'omitted-log'], effect: 'at-risk', data_item: wanted.item } as const;
  const ofTables = rows.filter(({ item }) => item !== cells.item);
  return [different({ ...cells, found: `${cells.found}; ${NOTE}` }, difference), ...ofTables];
}
