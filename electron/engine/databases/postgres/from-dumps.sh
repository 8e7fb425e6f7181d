#!/bin/sh
# The functions that `PackagedServer.fromDumps` documents. Dumps are loaded into the default cluster.
# shellcheck disable=SC2016 # The dollar signs are for awk.

list_absent() {
  for config in /etc/postgresql/*/*/postgresql.conf; do
    grep -qs '^auto' "${config%/*}/start.conf" || continue
    version=$(echo "$config" | cut -d / -f 4)
    folder=$(pg_conftool --short "$config" show data_directory)
    [ ! -x "/usr/lib/postgresql/$version/bin/initdb" ] || [ -e "$folder/PG_VERSION" ] || echo "postgres $version $folder"
  done
}

run_client() {
  runuser -u postgres -- "$@"
}

run_sql() {
  run_client psql -XqAt -v ON_ERROR_STOP=1 "$@"
}

print_sql() {
  if [ -d "$1" ]; then
    pg_restore --create -f - "$1"
  elif unpack "$1" | head -c 7 | grep -aqE '^(PGDMP|toc\.dat)'; then
    unpack "$1" | pg_restore --create -f -
  else
    unpack "$1"
  fi
}

# Some of the roles always exist, so errors are not final.
run_definitions() {
  run_sql -v ON_ERROR_STOP=0
}

outline_dump() {
  print_sql "$1" | NAME=$2 read_sql '
    BEGIN { database = ENVIRON["NAME"] }
    statement ~ /^CREATE (UNLOGGED )?TABLE / { tables[database]++ }
    /^(COPY|INSERT INTO) / { has_data[database] = 1 }
    statement !~ /;$/ || statement ~ /^CREATE DATABASE (postgres|template1) / { next }
    /^(ALTER .* OWNER|GRANT .*) TO [^ ]*;$/ && !is_named[$NF]++ { print "CREATE ROLE " $NF }
    /^CREATE DATABASE .* WITH / {
      print "DROP DATABASE IF EXISTS " substr($0, 17, index($0, " WITH ") - 17) ";"
      sub(/ TABLESPACE = [^ ;]+/, "")
    }
    /^((CREATE|ALTER) (ROLE|DATABASE)|(GRANT|REVOKE) [A-Z, ]+ ON (DATABASE|PARAMETER)) / || (/^GRANT / && !/ ON /)
    END { for (name in tables) if (name != "template1") print tables[name], has_data[name] + 0, name | "cat >&3" }'
}

list_databases() {
  run_sql -c "SELECT datname FROM pg_database WHERE NOT datistemplate AND datname <> 'postgres'"
}

list_accounts() {
  run_sql -c "SELECT rolname FROM pg_roles WHERE rolcanlogin AND rolname <> 'postgres'"
}

admit_local_accounts() {
  tab=$(printf '\t')
  run_sql -F "$tab" -c "SELECT rolname, format('ALTER ROLE %I LOGIN', rolname), string_agg(datname, chr(9)) FROM pg_roles r
    LEFT JOIN pg_database ON r.oid = datdba WHERE NOT rolcanlogin AND rolname !~ '^pg_' GROUP BY rolname ORDER BY 1" |
    while IFS=$tab read -r role statement databases; do
      state=locked
      if getent passwd "$role" >/dev/null && run_sql -c "$statement" </dev/null; then state=admitted; fi
      printf '%s\t%s\t%s\t%s\n' "$role" "$state" "$statement" "$databases"
    done
}
