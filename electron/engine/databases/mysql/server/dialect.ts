/** MariaDB's and MySQL's SQL for listing tables and reading timestamps. */
import { mysqlName, sqlText } from '../../../../contract/quoting.ts';
import { isTimeName } from '../../../backups/contents/row-dates.ts';
import { MARIADB_CLIENT } from './mariadb-client.ts';
import { type SqlDialect, asSeconds } from '../../../backups/contents/sql-dialects.ts';
import { sqlContent } from '../../../backups/contents/content.ts';
import { BINARY_BYTES, CRC_MIXER, HASH_BITS, type RowSql } from '../../../backups/contents/row-sql.ts';

const BINARY = /binary|blob|^bit$|geom|point$|linestring|polygon|vector/u;

/** Row sampling in MariaDB and MySQL. */
const MYSQL_ROWS: RowSql = {
  prelude: '',
  text: (column, type) =>
    `convert(${BINARY.test(type) ? `hex(left(cast(${column} AS binary), ${BINARY_BYTES}))` : column} USING utf8mb4)`,
  hash: (text) => `((crc32(${text}) * ${CRC_MIXER}) & ${2 ** HASH_BITS - 1})`,
  array: (texts) => `json_array(${texts.join(', ')})`,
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

export const MYSQL_TABLES = sqlContent(MYSQL);
