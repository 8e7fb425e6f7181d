/** Row sampling in MariaDB and MySQL. */
import { BINARY_BYTES, CRC_MIXER, HASH_BITS, type RowSql } from '../../../backups/contents/row-sql.ts';

const BINARY = /binary|blob|^bit$|geom|point$|linestring|polygon|vector/u;

export const MYSQL_ROWS: RowSql = {
  prelude: '',
  text: (column, type) =>
    `convert(${BINARY.test(type) ? `hex(left(cast(${column} AS binary), ${BINARY_BYTES}))` : column} USING utf8mb4)`,
  hash: (text) => `((crc32(${text}) * ${CRC_MIXER}) & ${2 ** HASH_BITS - 1})`,
  array: (texts) => `json_array(${texts.join(', ')})`,
};
