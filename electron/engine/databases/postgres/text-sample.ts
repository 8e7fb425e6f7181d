/** Hashes the text columns of a small table. Other types are printed differently by versions and settings. */
const MAX_ROWS = 10_000;

/**
 * An expression for the row `c` of pg_class. Its value is the query for `parseTextSample`, or null if the table has no text.
 * Only the start of a value is read, so a large one is not fetched.
 */
export const TEXT_SAMPLE_QUERY = `(select format('select %L || array_to_string((array_agg(distinct h order by h))[1:16], '' '')
      from (select (''x'' || left(md5(concat(%s)), 8))::bit(32)::bigint as h from only %s limit ${MAX_ROWS + 1}) hashed
      having count(*) between 1 and ${MAX_ROWS}',
    hashtext(string_agg(attname, ',' order by attnum)) || ' ', string_agg(format('left(%I, 64)', attname), ',' order by attnum), c.oid::regclass)
  from (select attname::text, attnum from pg_attribute where attrelid = c.oid and attnum > 0 and not attisdropped
    and atttypid in ('text'::regtype, 'varchar'::regtype) and current_setting('server_encoding') = 'UTF8' order by attnum limit 50) texts
  having count(*) > 0)`;
