#!/bin/sh
# The functions that `PackagedServer.fromDumps` documents. Dumps are loaded into the default cluster.

list_absent() {
  for config in /etc/postgresql/*/*/postgresql.conf; do
    grep -qs '^auto' "${config%/*}/start.conf" || continue
    version=$(echo "$config" | cut -d / -f 4)
    folder=$(pg_conftool --short "$config" show data_directory)
    [ ! -x "/usr/lib/postgresql/$version/bin/initdb" ] || [ -e "$folder/PG_VERSION" ] || echo "postgres $version $folder"
  done
}

as_postgres() {
  runuser -u postgres -- "$@"
}

run_sql() {
  as_postgres psql -XqAt -v ON_ERROR_STOP=1 "$@"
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

# The dump of a cluster always fails to create the role postgres, so errors are not final. The restore test judges it.
load_dump() {
  outline=$(print_sql "$1" | grep -aE '^(CREATE (DATABASE|ROLE) |(ALTER .* OWNER|GRANT .*) TO [^ ]*;$)' || true)
  printf '%s\n' "$outline" | sed -n 's/.* TO /CREATE ROLE /p' | sort -u | run_sql -v ON_ERROR_STOP=0
  name=postgres
  if ! printf '%s\n' "$outline" | grep -q '^CREATE'; then
    name=$2
    owner=$(printf '%s\n' "$outline" | sed -n 's/^ALTER TABLE .* OWNER TO "\{0,1\}\([^";]*\).*/\1/p' | head -n 1)
    as_postgres dropdb --if-exists -- "$name"
    as_postgres createdb --owner="${owner:-postgres}" -- "$name"
  fi
  print_sql "$1" | run_sql -v ON_ERROR_STOP=0 -d "$name" >/dev/null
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
