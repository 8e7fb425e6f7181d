#!/bin/sh
# Prints rows whose first column is their type. A random root password leaves only the application's account, which
# cannot see other databases, so the folders of the data directory are listed too.
client=$(command -v mariadb || command -v mysql) || { echo "no database client was found" >&2; exit 1; }
run() { "$client" --user="$user" --connect-timeout=10 --default-character-set=utf8mb4 -BN "$@"; }
database=$1
login() {
  user=$1
  export MYSQL_PWD="$2"
  if [ "$0" = tables ]; then
    run --database="$database" -r -e "select table_name from information_schema.tables
      where table_schema = database() and table_type not in ('VIEW', 'SEQUENCE')" && exit
    return
  fi
  [ -n "$user" ] && run -e "select 'server', version(), @@port, substring_index(current_user(), '@', 1);
    select 'database', schema_name, default_character_set_name, default_collation_name from information_schema.schemata"
}
if login root "$(setting MARIADB_ROOT_PASSWORD MYSQL_ROOT_PASSWORD)" || login root ""; then
  {
    echo "/*!80017 set print_identified_with_as_hex = on */;"
    run -r -e "select concat('select ''role'', ', quote(user), '; show grants for ', quote(user), ';')
        from mysql.user where 0 /*M! or is_role = 'Y' */;
      select concat('select ''account'', ', quote(user), ', ', quote(host), '; show create user ', quote(user), '@',
        quote(host), '; show grants for ', quote(user), '@', quote(host), ';')
        from mysql.user where 1 /*M! and is_role = 'N' */" || echo "the accounts could not be listed;"
  } | run --binary-mode
else
  login "$(setting MARIADB_USER MYSQL_USER)" "$(setting MARIADB_PASSWORD MYSQL_PASSWORD)" || exit
  folder=$(run -r -e "select @@datadir") || exit
  cd "$folder" || exit
  for name in */; do [ ! -d "$name" ] || printf 'folder\t%s\n' "${name%/}"; done
fi
