/** SQLite's SQL for listing tables and reading timestamps. */
import { sqlName, sqlText } from '../../../../contract/quoting.ts';
import { isTimeName } from '../../../backups/contents/row-dates.ts';
import { SQLITE_ROWS } from './sqlite-rows.ts';
import { type SqlDialect, asSeconds } from '../../../backups/contents/sql-dialects.ts';
import { sqlContent } from '../../../backups/contents/content.ts';

export const SQLITE: SqlDialect = {
  tableCount: `SELECT count(*) FROM pragma_table_list WHERE name NOT GLOB 'sqlite_*' AND type IN ('table', 'virtual')`,
  columns: `SELECT json_quote(t.name), json_quote(c.name), c.pk > 0, lower(c.type) FROM pragma_table_list t, pragma_table_info(t.name) c
    WHERE t.schema = 'main' AND t.name NOT GLOB 'sqlite_*'
    AND (t.type = 'table' OR t.type = 'shadow' AND t.name GLOB '*_content') ORDER BY 1, c.cid`,
  rows: SQLITE_ROWS,
  quote: sqlName,
  text: sqlText,
  instant(column, type) {
    if (!/date|time/u.test(type) && !isTimeName(column)) return null;
    return `CASE WHEN ${column} LIKE '____-%' THEN datetime(${column}) ELSE datetime(${asSeconds(column)}, 'unixepoch') END`;
  },
  briefInstant: (column) => `coalesce(datetime(${column}), datetime(substr(${column}, 1, 10), 'unixepoch'))`,
  now: "datetime('now')",
  json: (value, characters) => `json_quote(substr(cast(${value} AS text), 1, ${characters}))`,
  seconds: (instant) => `strftime('%s', ${instant})`,
};

export const SQLITE_TABLES = sqlContent(SQLITE);
