/** Measures a PostgreSQL server. In the SQL fragments, `c` is a row of pg_class and `n` its row of pg_namespace. */
import { shellText } from '../../../contract/quoting.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { DATABASE_LIMITS } from '../../backups/core/measured-content.ts';
import { DATE_VARIABLES } from '../../backups/contents/row-dates.ts';
import type { ServerMeasuring } from '../measuring.ts';
import { READ_SESSION } from './connect.ts';
import { POSTGRES_KEPT } from './packaged.ts';
import { parseMeasurement } from './parse-measurement.ts';
import { HELD_BACK, LAUNCH_JOBS } from './server-settings.ts';

const TABLE_NAME = "concat(nullif(nspname, 'public') || '.', c.relname)";
const IS_OWN_SCHEMA = "nspname !~ '^(pg_|_timescaledb_|information_schema$)'";
/** A partition is a table of its own, so that a missing one is named. Other children count for their parent. */
const IS_MEASURED = `relkind = 'r' and ${IS_OWN_SCHEMA}
  and (relispartition or not exists (select from pg_inherits where inhrelid = c.oid))
  and not exists (select from pg_depend where classid = c.tableoid and objid = c.oid and deptype = 'e')`;
/** A sequence with a cache or a larger step hands out values long before they are used, so it dates no row. */
const FROM_GENERATED_KEY = `from pg_index join pg_attribute on attrelid = indrelid and attnum = indkey[0]
  join pg_depend on refclassid = c.tableoid and refobjid = indrelid and refobjsubid = attnum and classid = c.tableoid
  join pg_sequence on seqrelid = objid
  where indrelid = c.oid and indisprimary and indnatts = 1 and atttypid in ('int2'::regtype, 'int4'::regtype, 'int8'::regtype)
    and seqincrement = 1 and seqcache = 1 and not seqcycle and has_sequence_privilege(seqrelid, 'select') limit 1`;

/** Hashes the text columns of a small table. Other types are printed differently by versions and settings. */
const MAX_ROWS = 10_000;

/**
 * An expression for the row `c` of pg_class. Its value is the query for `parseTextSample`, or null if the table has no text.
 * Only the start of a value is read, so a large one is not fetched.
 */
const TEXT_SAMPLE_QUERY = `(select format('select %L || array_to_string((array_agg(distinct h order by h))[1:16], '' '')
      from (select (''x'' || left(md5(concat(%s)), 8))::bit(32)::bigint as h from only %s limit ${MAX_ROWS + 1}) hashed
      having count(*) between 1 and ${MAX_ROWS}',
    hashtext(string_agg(attname, ',' order by attnum)) || ' ', string_agg(format('left(%I, 64)', attname), ',' order by attnum), c.oid::regclass)
  from (select attname::text, attnum from pg_attribute where attrelid = c.oid and attnum > 0 and not attisdropped
    and atttypid in ('text'::regtype, 'varchar'::regtype) and current_setting('server_encoding') = 'UTF8' order by attnum limit 50) texts
  having count(*) > 0)`;

const LIST_RESTORED = `select to_json(${TABLE_NAME})::text, to_json(c.oid::regclass::text)::text,
  (select coalesce(pg_sequence_last_value(seqrelid), 0) ${FROM_GENERATED_KEY}), to_json(coalesce(${TEXT_SAMPLE_QUERY}, ''))::text
  from pg_class c join pg_namespace n on n.oid = relnamespace where ${IS_MEASURED}`;

/** These follow the host's memory or kernel, or are notes that a rebuild leaves for its load. */
const OF_THE_HOST =
  /^(?:(?:shared|wal)_buffers|effective_cache_size|huge_pages|max_stack_depth|dynamic_shared_memory_type|timescaledb\.(?:last_tuned\w*|restoring)|restore\.\w+)(?: |$)/u;

export const POSTGRES_MEASURING: ServerMeasuring = {
  kind: 'server',
  searchScript: [READ_SESSION, scriptFile(new URL('./search.sh', import.meta.url))].join('\n'),
  units: { group: 'table', item: 'row' },
  script: [
    READ_SESSION,
    DATE_VARIABLES,
    `table_name=${shellText(TABLE_NAME)}`,
    `is_own_schema=${shellText(IS_OWN_SCHEMA)}`,
    `is_measured=${shellText(IS_MEASURED)}`,
    `from_generated_key=${shellText(FROM_GENERATED_KEY)}`,
    `text_sample_query=${shellText(TEXT_SAMPLE_QUERY)}`,
    `max_logins=${DATABASE_LIMITS.logins}`,
    scriptFile(new URL('./measure.sh', import.meta.url)),
  ].join('\n'),
  parse: parseMeasurement,
  listRestored: (query) => query(LIST_RESTORED),
  isRestored({ name, is_persisted }, isPackaged) {
    if (name === LAUNCH_JOBS || [OF_THE_HOST, ...HELD_BACK].some((pattern) => pattern.test(name))) return false;
    return !isPackaged || is_persisted || name.includes('.') || POSTGRES_KEPT.test(name);
  },
};
