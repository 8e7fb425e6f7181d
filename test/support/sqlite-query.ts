/** Queries an SQLite database in this process, with the output format of a restored one. */
import type Database from 'better-sqlite3';
import type { RestoredQuery } from '../../electron/engine/backups/contents/count-tables.ts';

export function queryOf(database: Database.Database): RestoredQuery {
  return async (sql) => {
    const rows = database.prepare<[], unknown[]>(sql).raw().all();
    return rows.map((cells) => cells.join('\t')).join('\n');
  };
}
