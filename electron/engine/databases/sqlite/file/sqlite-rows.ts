/** Row sampling in SQLite. */
import { crc32 } from 'node:zlib';
import { BINARY_BYTES, CRC_MIXER, HASH_BITS, type RowSql } from '../../../backups/contents/row-sql.ts';

/** SQLite has no hash function, so the connection must register this one. */
export const SQLITE_HASH = {
  name: 'blackstart_hash',
  compute: (text: unknown): number => Math.imul(crc32(String(text)), CRC_MIXER) & (2 ** HASH_BITS - 1),
};

export const SQLITE_ROWS: RowSql = {
  prelude: '',
  text: (column) =>
    `CASE typeof(${column}) WHEN 'blob' THEN hex(substr(${column}, 1, ${BINARY_BYTES})) ELSE cast(${column} AS text) END`,
  hash: (text) => `cast(${SQLITE_HASH.name}(${text}) AS integer)`,
  array: (texts) => `json_array(${texts.join(', ')})`,
};
