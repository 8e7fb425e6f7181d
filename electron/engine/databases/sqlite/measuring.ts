/** Measures an SQLite database. */
import type { FileMeasuring } from '../measuring.ts';
import { scriptFile } from '../../base/shell/script-file.ts';

const HAS_SEQUENCES = "SELECT count(*) FROM sqlite_schema WHERE name = 'sqlite_sequence'";
const POSITION = '(SELECT max(seq) FROM sqlite_sequence s WHERE s.name = t.name)';
const LAST_ROWID_QUERY = `iif(name IN (SELECT name FROM pragma_table_list WHERE wr), '',
  printf('SELECT coalesce(max(_rowid_), 0) FROM "%w"', name))`;

const listTables = (
  position: string,
): string => `SELECT json_quote(name), json_quote(name), ${position}, '""', json_quote(${LAST_ROWID_QUERY}) FROM sqlite_schema t
  WHERE type = 'table' AND rootpage > 0 AND name NOT GLOB 'sqlite_*'
  AND NOT EXISTS (SELECT 1 FROM sqlite_schema v WHERE v.type = 'table' AND v.rootpage = 0
    AND t.name IN (v.name || '_data', v.name || '_idx', v.name || '_segments', v.name || '_segdir'))`;

export const SQLITE_MEASURING: FileMeasuring = {
  kind: 'file',
  searchScript: scriptFile(new URL('./search.sh', import.meta.url)),
  units: { group: 'table', item: 'row' },
  async measure(file, digest) {
    const { measureFile } = await import('./measure-file.ts');
    return measureFile(file, digest);
  },
  async listRestored(query) {
    const hasSequences = Number(await query(HAS_SEQUENCES)) > 0;
    return query(listTables(hasSequences ? POSITION : 'NULL'));
  },
};
