#!/bin/sh
# Prints rows whose first column is their type. A random root password leaves only the application's account, which
# cannot see other databases, so the folders of the data directory are listed too.
# shellcheck disable=SC2154 # session.sh sets the variables.
run -e "select 'server', version(), @@port, substring_index(current_user(), '@', 1);
  select 'database', schema_name, default_character_set_name, default_collation_name from information_schema.schemata" || exit
if [ "$user" = root ]; then
  # The row "settings" says that the rows before it are complete.
  run -e "select distinct 'used', table_schema from information_schema.tables;
    select distinct 'used', routine_schema from information_schema.routines;
    select distinct 'used', event_schema from information_schema.events;
    /*!80011 select 'persisted', variable_name, variable_value from performance_schema.persisted_variables */;
    /*M!100500 select 'custom', lower(variable_name), global_value from information_schema.system_variables
      where global_value_path like '%/custom.cnf' and @@datadir like '/config/%' */;
    select 'settings'"
  {
    echo "/*!80017 set print_identified_with_as_hex = on */;"
    run -r -e "select concat('select ''role'', ', quote(user), '; show grants for ', quote(user), ';')
        from mysql.user where 0 /*M! or is_role = 'Y' */;
      select concat('select ''account'', ', quote(user), ', ', quote(host), '; show create user ', quote(user), '@',
        quote(host), '; show grants for ', quote(user), '@', quote(host), ';')
        from mysql.user where 1 /*M! and is_role = 'N' */" || echo "the accounts could not be listed;"
  } | run --binary-mode
else
  folder=$(run -r -e "select @@datadir") || exit
  cd "$folder" || exit
  for name in */; do [ ! -d "$name" ] || printf 'folder\t%s\n' "${name%/}"; done
fi
