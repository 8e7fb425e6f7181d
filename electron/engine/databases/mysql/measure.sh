#!/bin/sh
# Follows session.sh. Measures the server and the databases in the arguments, and prints one JSON object a line.
# shellcheck disable=SC2154,SC2016 # session.sh and measuring.ts set the variables, and the backticks are SQL.
counted_rows=20000
deadline=$(($(date +%s) + 60))

session="set session transaction read only; set sql_mode = '', lock_wait_timeout = 1, group_concat_max_len = 100000;
  /*M!100101 set max_statement_time = 10 */; /*!50708 set max_execution_time = 10000 */;
  /*!80003 set information_schema_stats_expiry = 0 */;"

# A statement that fails leaves out only its own lines.
ask() {
  {
    echo "$session"
    cat
  } | run --raw --force --binary-mode "$@"
}

quoted() { printf 'concat("`", replace(%s, "`", "``"), "`")' "$1"; }
is_table="table_schema = database() and table_type in ('BASE TABLE', 'SYSTEM VERSIONED')"
is_local="table_schema = database()
  and table_name in (select table_name from information_schema.tables where $is_table and engine not in ('FEDERATED', 'CONNECT', 'SPIDER'))"

server="select json_object('now', round(unix_timestamp(now(3)) * 1000), 'user', substring_index(current_user(), '@', 1));
  select json_object('listed', schema_name) from information_schema.schemata;"
# A value from SET GLOBAL is left out, because production would lose it at its next restart too.
privileged="select json_object('account', concat(user, '@', host)) from mysql.user;
  /*M!100101 select json_object('setting', lower(variable_name), 'value', global_value, 'is_plain', variable_type <> 'VARCHAR')
    from information_schema.system_variables where global_value_origin in ('CONFIG', 'COMMAND-LINE') */;
  /*!80011 select json_object('setting', variable_name, 'value', g.variable_value, 'is_persisted', p.variable_value is not null,
      'is_plain', max_value <> '0' or g.variable_value in ('ON', 'OFF'))
    from performance_schema.variables_info join performance_schema.global_variables g using (variable_name)
      left join performance_schema.persisted_variables p using (variable_name)
    where variable_source not in ('COMPILED', 'DYNAMIC') or p.variable_value is not null */;"

# Generates the statements for each table. A key's range is probed in 32 windows, which gives the size of a large table.
windows=$(seq 0 31 | sed 's/.*/(select count(*) from @table where @key between @low + @step * & and @low + @step * & + 499)/' | tr '\n' ,)
windows=$(echo "${windows%,}" | sed "s/@table/', name, '/g; s/@key/', counter, '/g")
counts="select concat(
    'select json_object(''counted'', ', label, ', ''in'', database(), ''rows'', count(*), ''is_cut'', count(*) = $counted_rows,',
    ' ''mean_date'', avg(nullif(unix_timestamp(created), 0)), ''hashes'', (select group_concat(hash) from (select hash from (select crc32(concat_ws(0x1f, ',
      identity, ')) as hash from ', name, ' limit 2000) first order by hash limit 16) lowest))',
    ' from (select ', created, ' as created from ', name, ' where unix_timestamp() < $deadline limit $counted_rows) sample',
    ' having unix_timestamp() < $deadline;',
    coalesce(concat(' set @low = null; select cast(min(', counter, ') as signed), cast(max(', counter, ') as signed) into @low, @high from ', name,
      '; set @step = (@high - @low - 499) div 31; select json_object(''probed'', ', label, ', ''in'', database(),',
      ' ''low'', @low + 0, ''high'', @high + 0,',
      ' ''windows'', if(@step > 500, concat_ws('','', $windows), null));'), ''))
  from (select min($(quoted table_name)) as name, min(quote(table_name)) as label,
      if(sum(column_key = 'PRI') = 1, min(if(column_key = 'PRI' and extra like '%auto_increment%', $(quoted column_name), null)), null) as counter,
      coalesce(min(if(column_name regexp 'creat|insert' and data_type in ('date', 'datetime', 'timestamp'), $(quoted column_name), null)), 'null') as created,
      coalesce(group_concat(if(column_key = 'PRI' or ordinal_position <= 3 and data_type not regexp 'medium[bt]|long|json',
        concat('hex(', $(quoted column_name), ')'), null)
        order by ordinal_position), '0') as identity
    from information_schema.columns where $is_local group by hex(table_name) limit 5000) listed;"

# Generates a statement that groups each table's latest rows by their age. A restore test also reads dates as UTC.
dates="select 'set time_zone = ''+00:00'';';
  select concat('select json_object(''dated'', ', label, ', ''in'', database(), ''column'', ', quote(substr(best, 8)),
    ', ''first'', min(stamp), ''last'', max(stamp), ''rows'', count(*)) from (select ',
    replace(if(substr(best, 7, 1), 'if(length(?) in (10, 13, 16), left(?, 10) + 0, null)', 'unix_timestamp(?)'), '?', $(quoted 'substr(best, 8)')),
    ' as stamp from ', name, ' sampled where unix_timestamp() < $deadline', coalesce(concat(' order by sampled.', sole_key, ' desc'), ''),
    ' limit $counted_rows) sample where stamp > 0',
    ' group by floor($age_scale * ln(1 + greatest(0, 1e0 * unix_timestamp() - stamp) / 60));')
  from (select min($(quoted table_name)) as name, min(quote(table_name)) as label,
      if(sum(column_key = 'PRI') = 1, min(if(column_key = 'PRI', $(quoted column_name), null)), null) as sole_key,
      min(if(lower(column_name) not regexp '$planned_name' and (data_type in ('date', 'datetime', 'timestamp')
          or data_type in ('int', 'bigint') and lower(column_name) regexp '$time_name' and lower(column_name) not regexp '$reference_name'),
        concat(lower(column_name) not regexp '$created_name', lower(column_name) not regexp '$written_name',
          lpad(ordinal_position, 4, '0'), data_type like '%int', column_name), null)) as best
    from information_schema.columns where $is_local group by hex(table_name) limit 5000) listed
  where best is not null;"

# Generates a statement that looks for earlier versions of rows in each system-versioned table.
histories="select concat('select json_object(''kind'', ''row history'', ''name'', ', label, ', ''of'', ', label, ', ''in'', database(),',
    ' ''created'', floor(unix_timestamp(min(ended)))) from (select ', ended, ' as ended from ', name,
    ' for system_time all where ', ended, ' < now(6) limit $counted_rows) sample having count(*) > 0;')
  from (select min($(quoted table_name)) as name, min(quote(table_name)) as label,
      coalesce(min(if(generation_expression = 'ROW END', $(quoted column_name), null)), 'row_end') as ended
    from information_schema.columns where table_schema = database()
      and table_name in (select table_name from information_schema.tables where $is_table and table_type = 'SYSTEM VERSIONED')
    group by hex(table_name) limit 5000) listed;"

# An event that ends soon is left out, because the server then drops it. This fails if the system tables need an upgrade.
events="select json_object('kind', 'event', 'name', event_name, 'in', database(), 'created', unix_timestamp(created))
  from information_schema.events where event_schema = database() and coalesce(execute_at, ends, '9999-01-01') > now() + interval 1 day;"

# InnoDB has no update time for a table that is unchanged since the server started, or that has left a full cache.
uptime=$(run -e "show global status like 'Uptime'" | cut -f 2)
started=null
[ -z "$uptime" ] || started=$(($(date +%s) - uptime))

# The last line says that the lists before it are complete.
catalogue="select if(count(*) < @@table_definition_cache / 2, $started, null) into @started from information_schema.tables
    where table_schema not in ('information_schema', 'performance_schema', 'sys');
  select json_object('table', table_name, 'in', database(), 'estimate', table_rows, 'next', auto_increment, 'engine', engine,
    'created', unix_timestamp(create_time), 'updated', coalesce(unix_timestamp(update_time), if(create_options like '%partitioned%', null, @started)))
    from information_schema.tables where $is_table;
  select json_object('kind', 'view', 'name', table_name, 'in', database()) from information_schema.views where table_schema = database();
  select json_object('kind', 'routine', 'name', routine_name, 'in', database(), 'created', unix_timestamp(created))
    from information_schema.routines where routine_schema = database();
  select json_object('kind', 'trigger', 'name', trigger_name, 'in', database(), 'of', event_object_table, 'created', floor(unix_timestamp(created)))
    from information_schema.triggers where event_object_schema = database();
  select json_object('kind', 'index', 'name', concat(table_name, '.', index_name), 'in', database(), 'of', table_name)
    from information_schema.statistics where table_schema = database() and seq_in_index = 1;
  select json_object('database', database(), 'locale', @@collation_database);"

run --raw -e "$server" || exit
[ "$user" != root ] || echo "$privileged" | ask
for name; do
  printf '%s\n' "$counts" "$dates" "$histories" | ask --database="$name" | ask --database="$name"
  echo "$events" | ask --database="$name"
  # The times are read after the counts, so that they include every row that was counted.
  echo "$catalogue" | ask --database="$name" --skip-force
done

# MariaDB has a file for the definition of each table and view, whose time is more exact than the catalogue's.
if cd "$(run --raw -e 'select @@datadir')mysql/.."; then
  find . -maxdepth 2 -name '*.frm' | head -n 50000 | xargs -r stat -c 'file %s %Z %z %n'
fi
echo end
