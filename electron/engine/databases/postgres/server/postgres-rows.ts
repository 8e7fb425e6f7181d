/** Row sampling in PostgreSQL. */
import { BINARY_BYTES, HASH_BITS, type RowSql } from '../../../backups/contents/row-sql.ts';

export const POSTGRES_ROWS: RowSql = {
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
