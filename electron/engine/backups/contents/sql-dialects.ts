/** Per-database SQL for listing tables and reading timestamps. */
import { mysqlName, sqlName, sqlText } from '../../../contract/quoting.ts';
import { isTimeName } from '../../databases/core/row-dates.ts';
import { MARIADB_CLIENT } from './mariadb/mariadb-client.ts';
import { POSTGRES_CLIENT } from './postgres/postgres-client.ts';
import { MYSQL_ROWS } from './row-sql/mysql-rows.ts';
import { POSTGRES_ROWS } from './row-sql/postgres-rows.ts';
import type { RowSql } from './row-sql/row-sql.ts';
import { SQLITE_ROWS } from './row-sql/sqlite-rows.ts';
import type { ServerClient } from './server-client.ts';

export interface SqlDialect {
  /** Undefined for SQLite, which has no server. */
  client?: ServerClient;
  /**
   * Query that returns table, column, 1 for a column of the primary key, and type. Names are JSON-encoded because they
   * can contain tabs or newlines.
   */
  columns: string;
  rows: RowSql;
  /** Query that counts at least the tables in `columns`. It is kept short enough to show in a runbook. */
  tableCount: string;
  quote(name: string): string;
  /** Returns a string literal. */
  text(value: string): string;
  /** Returns an expression that converts the column to a timestamp, or null if its type cannot hold one. */
  instant(column: string, type: string): string | null;
  /** Like `instant` for a numeric or text column that is known to hold timestamps, but short enough for a system file. */
  briefInstant(column: string): string;
  now: string;
  /** Returns an expression for the first characters of a value of any type, as a JSON string. */
  json(value: string, characters: number): string;
  /** Returns an expression that converts a timestamp to Unix seconds. */
  seconds(instant: string): string;
}

/** Accepts Unix times from 2001 to 2286 in seconds, milliseconds or microseconds. */
const asSeconds = (column: string): string =>
  `CASE WHEN ${column} BETWEEN 1e9 AND 1e10 THEN ${column} WHEN ${column} BETWEEN 1e12 AND 1e13 THEN ${column} / 1000 WHEN ${column} BETWEEN 1e15 AND 1e16 THEN ${column} / 1000000 END`;

export const POSTGRES: SqlDialect = {
  client: POSTGRES_CLIENT,
  tableCount: `SELECT count(*) FROM pg_class WHERE relkind IN ('r', 'p') AND NOT relispartition AND relnamespace::regnamespace::text !~ '^(pg_|_timescaledb_|information_schema$)'`,
  columns: `SELECT to_json(c.oid::regclass::text)::text, to_json(quote_ident(a.attname)),
    (SELECT count(*) FROM pg_index WHERE indrelid = c.oid AND indisprimary AND a.attnum = ANY (indkey)), t.typname
    FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped JOIN pg_type t ON t.oid = a.atttypid
    WHERE c.relkind IN ('r', 'p') AND n.nspname !~ '^(pg_|_timescaledb_|information_schema$)'
    AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = c.oid)
    AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
    ORDER BY 1, a.attnum`,
  rows: POSTGRES_ROWS,
  quote: (name) => name,
  text: sqlText,
  instant(column, type) {
    if (/^(?:date|timestamp|timestamptz)$/u.test(type)) return column;
    return /^int[48]$/u.test(type) && isTimeName(column) ? `to_timestamp(${asSeconds(column)})` : null;
  },
  briefInstant: (column) => `to_timestamp(left(${column}::text, 10)::bigint)`,
  now: 'now()',
  json: (value, characters) => `to_json(substr(${value}::text, 1, ${characters}))::text`,
  seconds: (instant) => `extract(epoch FROM ${instant})`,
};

export const MYSQL: SqlDialect = {
  client: MARIADB_CLIENT,
  tableCount: `SELECT count(*) FROM information_schema.tables WHERE table_schema = database() AND table_type NOT IN ('VIEW', 'SEQUENCE')`,
  columns: `SELECT json_quote(table_name), json_quote(column_name), column_key = 'PRI', data_type FROM information_schema.columns WHERE table_schema = database()
    AND table_name IN (SELECT table_name FROM information_schema.tables WHERE table_schema = database() AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED'))
    ORDER BY 1, ordinal_position`,
  rows: MYSQL_ROWS,
  quote: mysqlName,
  text: (value) => sqlText(value.replaceAll('\\', '\\\\')),
  instant(column, type) {
    if (/^(?:date|datetime|timestamp)$/u.test(type)) return column;
    return /^(?:big)?int$/u.test(type) && isTimeName(column) ? `from_unixtime(${asSeconds(column)})` : null;
  },
  briefInstant: (column) => `from_unixtime(left(${column}, 10) DIV 1)`,
  now: 'now()',
  json: (value, characters) => `json_quote(substr(cast(${value} AS char), 1, ${characters}))`,
  seconds: (instant) => `unix_timestamp(${instant})`,
};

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
