#!/bin/sh
# Follows session.sh. Measures the server and the databases in the arguments, and prints one JSON object a line.
# shellcheck disable=SC2154 # session.sh and measuring.ts set the variables.

# A table with more pages is sampled. One with children, such as a hypertable, is counted up to a limit.
sample_pages=400
counted_rows=100000
dated_rows=20000
deadline=$(($(date +%s) + 60))

# Options of the connection would hide the server's own values of these settings.
unset PGOPTIONS
guards='set default_transaction_read_only = on; set search_path = pg_catalog;'
session="$guards set row_security = off;
  set statement_timeout = '20s'; set lock_timeout = '200ms';
  select from pg_settings, set_config(name, '0', false) where name in ('jit', 'max_parallel_workers_per_gather');
  select txid_snapshot_xmax(txid_current_snapshot()) + 100000000 as horizon \\gset"

# Prints an expression for the full 64-bit form of the transaction id $1.
full_xid() { echo "(:horizon - ((:horizon - $1::text::bigint) & 4294967295))"; }
milliseconds() { echo "ceil(extract(epoch from $1) * 1000)"; }
is_own() { echo "$1.oid >= 16384 and not exists (select from pg_depend where classid = $1.tableoid and objid = $1.oid and deptype in ('e', 'i'))"; }

# This runs first, because a setting that the session has changed no longer shows its source.
configured="select json_build_object('setting', lower(name), 'value', reset_val || coalesce(' (' || unit || ')', ''),
      'is_plain', vartype <> 'string' or name ~* '^((log_)?timezone|datestyle|lc_[a-z]+|[a-z]+_preload_libraries)\$',
      'is_persisted', sourcefile like '%/postgresql.auto.conf')
    from pg_settings where reset_val is distinct from boot_val
      and source in ('configuration file', 'command line', 'environment variable');"

server="select json_build_object('now', $(milliseconds 'now()'), 'has_wrapped', :horizon > 4294967295,
    'is_superuser', current_setting('is_superuser')::bool, 'names', array(select datname from pg_database));
  select json_build_object('account', rolname) from pg_roles where rolname !~ '^pg_';
  select distinct on (lower(name)) json_build_object('setting', lower(name), 'value', setting, 'is_persisted', true)
    from pg_file_settings where name like '%.%' and lower(name) not in (select lower(name) from pg_settings) order by lower(name), seqno desc;
  select json_build_object('setting', concat(lower(split_part(entry, '=', 1)), ' for ' || rolname), 'value', entry, 'is_persisted', true)
    from pg_db_role_setting left join pg_roles r on r.oid = setrole, unnest(setconfig) entry where setdatabase = 0;
  select json_build_object('xid', $(full_xid "split_part(next_xid, ':', 2)") - 1, 'by', $(milliseconds checkpoint_time) + 999)
    from pg_control_checkpoint();"

# The row of a table's type changes only if the table is renamed or given away, so it dates the name.
catalogue="select json_build_object('database', datname,
    'locale', concat_ws(' ', pg_encoding_to_char(encoding), datcollate, nullif(datctype, datcollate), j ->> 'datlocale', j ->> 'daticulocale'),
    'tables', array(select json_build_object('name', $table_name, 'oid', c.oid::bigint, 'xid', $(full_xid t.xmin),
        'is_original', exists (select from pg_depend p where classid = t.tableoid and objid = t.oid and p.xmin = t.xmin),
        'file', pg_relation_filepath(c.oid), 'is_unlogged', relpersistence = 'u',
        'has_grants', exists (select from aclexplode(nullif(relacl, '{}')) where grantee <> relowner),
        'inserted', pg_stat_get_tuples_inserted(c.oid), 'updated', pg_stat_get_tuples_updated(c.oid),
        'deleted', case when current_setting('track_counts')::bool and not pg_is_in_recovery() and not relhassubclass
          then pg_stat_get_tuples_deleted(c.oid) end)
      from pg_class c join pg_namespace n on n.oid = relnamespace join pg_type t on t.oid = reltype where $is_measured),
    'epoch', concat(pg_postmaster_start_time(), pg_stat_get_db_stat_reset_time(d.oid)),
    'objects', array(
      select json_build_object('kind', 'extension', 'name', extname, 'oid', oid::bigint, 'xid', $(full_xid xmin)) from pg_extension
      union all select json_build_object('kind', 'view', 'name', $table_name, 'oid', c.oid::bigint, 'xid', $(full_xid c.xmin))
        from pg_class c join pg_namespace n on n.oid = relnamespace where relkind in ('v', 'm') and $is_own_schema and $(is_own c)
      union all select json_build_object('kind', 'routine', 'name', nspname || '.' || proname, 'oid', p.oid::bigint, 'xid', $(full_xid p.xmin))
        from pg_proc p join pg_namespace n on n.oid = pronamespace where $is_own_schema and $(is_own p)
      union all select json_build_object('kind', kind, 'name', label, 'table', $table_name, 'oid', id::bigint, 'xid', $(full_xid writer))
        from (select 'trigger' as kind, tgname as label, oid as id, xmin as writer, tgrelid as parent from pg_trigger where not tgisinternal
          union all select 'index', relname, i.oid, i.xmin, indrelid from pg_index join pg_class i on i.oid = indexrelid where indisvalid) o
        join pg_class c on c.oid = parent join pg_namespace n on n.oid = relnamespace where $is_measured and not relispartition))
    from pg_database d, to_jsonb(d) j where datname = current_database();
  select json_build_object('setting', concat(lower(split_part(entry, '=', 1)), ' for ' || rolname, ' in ', datname), 'value', entry, 'is_persisted', true)
    from pg_db_role_setting join pg_database d on d.oid = setdatabase left join pg_roles r on r.oid = setrole, unnest(setconfig) entry
    where datname = current_database();"

# PostgreSQL records no time for a row. These lines date some transactions, and with them all earlier ones.
anchors="select json_build_object('xid', min($(full_xid a.xmin)), 'created_file', pg_relation_filepath(attrelid))
    from pg_attribute a join pg_class c on c.oid = attrelid where attrelid >= 16384 and relkind in ('r', 't') and attnum = -1
      and exists (select from pg_depend p where classid = c.tableoid and objid = c.oid and p.xmin = a.xmin)
    group by attrelid order by attrelid desc limit 5000;
  select json_build_object('xid', min($(full_xid xmin)),
      'by', $(milliseconds 'greatest(pg_stat_get_last_analyze_time(starelid), pg_stat_get_last_autoanalyze_time(starelid))'))
    from pg_statistic where starelid >= 16384 group by starelid order by starelid desc limit 5000;"

privileges="select json_build_object('login', rolname, 'in', current_database(), 'tables', array(
      select json_build_object('name', $table_name, 'allowed', allowed)
      from pg_class c join pg_namespace n on n.oid = relnamespace,
        lateral (select array_agg(action) as allowed from unnest(array['select', 'insert', 'update', 'delete']) action
          where has_table_privilege(r.oid, c.oid, action)) granted
      where $is_measured and allowed is not null and has_schema_privilege(r.oid, n.oid, 'usage')))
    from (select oid, rolname from pg_roles where rolcanlogin and not rolsuper
      order by oid in (select refobjid from pg_shdepend join pg_database d on d.oid = dbid where datname = current_database()) desc, rolname
      limit $max_logins) r;"

# Even asking for the size of a table would wait for an exclusive lock.
is_unlocked="c.oid not in (select relation from pg_locks where mode = 'AccessExclusiveLock' and relation is not null)"

# These two generate one statement for each table. Texts are read first, so that a row that changes in between is dated as new.
texts="set statement_timeout = '5s';
  select format('select json_build_object(''hashed'', %s, ''in'', current_database(), ''texts'', (%s))
      where now() < to_timestamp($deadline - 40)', id, query)
  from (select c.oid as id, $text_sample_query as query, pg_relation_size(c.oid) as bytes
    from pg_class c join pg_namespace n on n.oid = relnamespace where $is_measured and $is_unlocked limit 5000) listed
  where query is not null and bytes between 1 and $sample_pages * current_setting('block_size')::int \\gexec"

counts="set statement_timeout = '5s';
  select case when relhassubclass then
      format('select json_build_object(''counted'', %s, ''in'', current_database(), ''rows'', count(*), ''is_cut'', count(*) = $counted_rows,
          ''estimate'', (select sum(greatest(reltuples, 0)::bigint) from pg_inherits join pg_class c on c.oid = inhrelid where inhparent = %1\$s))
        from (select from %2\$s limit $counted_rows) sample having now() < to_timestamp($deadline)', id, id::regclass)
    else format('with sample as (select (ctid::text::point)[0] as page, %3\$s - ((%3\$s - xmin::text::bigint) & 4294967295) as xid, %4\$s as created
          from %2\$s tablesample system (%5\$s) repeatable (1) where now() < to_timestamp($deadline))
        select json_build_object(''counted'', %1\$s, ''in'', current_database(), ''rows'', count(*), ''percent'', %5\$s,
          ''squares'', (select sum(n * n) from (select count(*) as n from sample group by page) pages),
          ''xids'', percentile_disc(array[0, 0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9, 1]) within group (order by xid),
          ''mean_date'', avg(date_part(''epoch'', created)) filter (where isfinite(created)), ''bytes'', %8\$s,
          ''last_page_xid'', (select %3\$s - ((%3\$s - xmin::text::bigint) & 4294967295) from %2\$s where ctid = ''(%6\$s,1)'') %7\$s)
        from sample having now() < to_timestamp($deadline)',
      id, id::regclass, :horizon, coalesce(created, 'null::date'), least(100, 100.0 * $sample_pages / pages), pages - 1, keys, bytes) end
  from (select c.oid as id, relhassubclass, pg_relation_size(c.oid) as bytes,
      (select quote_ident(attname) from pg_attribute where attrelid = c.oid and attname ~* 'creat|insert' and not attisdropped
        and atttypid in ('date'::regtype, 'timestamp'::regtype, 'timestamptz'::regtype) order by attnum limit 1) as created,
      (select format(', ''low'', (select min(%1\$I) from %2\$s), ''high'', (select max(%1\$I) from %2\$s),
        ''position'', coalesce(pg_sequence_last_value(%3\$s), 0)', attname, c.oid::regclass, seqrelid) $from_generated_key) as keys
    from pg_class c join pg_namespace n on n.oid = relnamespace where $is_measured and $is_unlocked
    order by relpages limit 5000) listed,
    greatest(1, bytes / current_setting('block_size')::int) pages \\gexec"

# A generated key leads to the latest rows of a large table, which a sample of its pages could miss.
dates="select format('select json_build_object(''dated'', %L, ''in'', current_database(), ''column'', %L,
        ''first'', min(stamp), ''last'', max(stamp), ''rows'', round(count(*) * 100 / %s))
      from (select %s as stamp from %s %s) sample where stamp between 1 and 1e11 and now() < to_timestamp($deadline)
      group by floor($age_scale * ln(1 + greatest(0, date_part(''epoch'', now()) - stamp) / 60))',
    id, dated, case when generated_key is null then percent else 100 end,
    format(case when is_number then 'case when length(%1\$I::text) in (10, 13, 16) then left(%1\$I::text, 10)::float8 end'
      else 'date_part(''epoch'', %I)' end, dated),
    id::regclass, coalesce('sampled order by sampled.' || generated_key || ' desc limit $dated_rows', 'tablesample system (' || percent || ') repeatable (1)'))
  from (select c.oid as id, dated, is_number, (select quote_ident(attname) $from_generated_key) as generated_key,
      least(100, 100.0 * $sample_pages * current_setting('block_size')::int / greatest(1, pg_relation_size(c.oid))) as percent
    from pg_class c join pg_namespace n on n.oid = relnamespace,
      lateral (select attname as dated, typcategory = 'N' as is_number from pg_attribute join pg_type t on t.oid = atttypid
        where attrelid = c.oid and attname !~* '$planned_name' and (typname in ('date', 'timestamp', 'timestamptz')
          or typname in ('int4', 'int8') and attname ~* '$time_name' and attname !~* '$reference_name')
        order by attname !~* '$created_name', attname !~* '$written_name', attnum limit 1) best
    where $is_measured and not relhassubclass and $is_unlocked order by relpages limit 5000) listed \\gexec"

printf '%s\n' "$guards" "$configured" "$session" '\set ON_ERROR_STOP 0' "$server" | run || exit
for name; do
  # Percent-encoding keeps the name from selecting another server.
  encoded=$(printf %s "$name" | od -An -v -tx1 | tr -d '\n' | tr ' ' %)
  printf '%s\n' "$session" '\set ON_ERROR_STOP 0' "$catalogue" "$privileges" "$anchors" "$texts" "$counts" "$dates" |
    run -d "postgresql:///$encoded"
done

# These times are read last, so that they include every change that the statements have seen.
if cd "$(run -c 'show data_directory' || echo "$PGDATA")/base" && cd ..; then
  find base -type f -name '[0-9][0-9][0-9][0-9][0-9]*' ! -name '*[_.]*' | head -n 50000 | xargs -r stat -c 'file %s %Z %z %n'
fi
echo end
