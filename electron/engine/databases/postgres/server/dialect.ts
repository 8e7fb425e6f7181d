/** PostgreSQL's SQL for listing tables and reading timestamps. */
import { sqlText } from '../../../../contract/quoting.ts';
import { isTimeName } from '../../../backups/contents/row-dates.ts';
import { POSTGRES_CLIENT } from './postgres-client.ts';
import { type SqlDialect, asSeconds } from '../../../backups/contents/sql-dialects.ts';
import { sqlContent } from '../../../backups/contents/content.ts';
import { BINARY_BYTES, HASH_BITS, type RowSql } from '../../../backups/contents/row-sql.ts';

/** Row sampling in PostgreSQL. */
const POSTGRES_ROWS: RowSql = {
  // A physical backup brings its own output settings. JIT compilation would take longer than the scan.
  prelude: `SELECT set_config(name, wanted, false) FROM pg_settings JOIN (VALUES ('jit', 'off'), ('bytea_output', 'hex'),
    ('IntervalStyle', 'postgres'), ('extra_float_digits', '3')) AS fixed (name, wanted) USING (name);`,
  text: (column, type) => `${type === 'bytea' ? `substr(${column}, 1, ${BINARY_BYTES})` : column}::text COLLATE "C"`,
  // Hash indexes depend on these functions, so they do not change between versions.
  hash: (text) => `(hashtext(${text} COLLATE "C") & ${2 ** HASH_BITS - 1})`,
  hashColumn: (column, type, salt) =>
    /^int[248]$/u.test(type) ? `(hashint8(${column}::int8 # ${salt}::int8) & ${2 ** HASH_BITS - 1})` : null,
  array: (texts) => `to_json(ARRAY[${texts.join(', ')}])::text`,
};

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

export const POSTGRES_TABLES = sqlContent(POSTGRES);
