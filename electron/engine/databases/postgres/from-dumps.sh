#!/bin/sh
# The functions that `PackagedServer.fromDumps` documents. Dumps are loaded into the default cluster.
# shellcheck disable=SC2016 # The dollar signs are for awk.

# Runs an awk program on SQL. Rows and the bodies of functions can contain any text, so they are no statements.
read_sql() {
  awk -v q="'" '
    function unquoted(name) {
      if (gsub(/^"|"$/, "", name)) gsub(/""/, "\"", name)
      return name
    }
    function has_odd_quotes(text) { return gsub(q, q, text) % 2 }
    {
      statement = ""
      if (in_copy) in_copy = $0 !~ /^\\\.\r?$/
      else if (in_string) in_string = !has_odd_quotes($0)
      else if (body_end != "") body_end = index($0, body_end) ? "" : body_end
      else if (/^INSERT INTO /) in_string = has_odd_quotes(substr($0, index($0, " VALUES") + 1))
      else if (/^\t\(/) in_string = has_odd_quotes($0)
      else statement = $0
      sub(/\r$/, "", statement)
    }
    statement ~ /^COPY .* FROM stdin;$/ { in_copy = 1 }
    match(statement, /^    AS \$[_A-Z]*\$/) {
      body_end = substr(statement, 8, RLENGTH - 7)
      if (index(substr(statement, RLENGTH + 1), body_end)) body_end = ""
    }
    statement ~ /^\\connect / {
      database = substr(statement, 10)
      sub(/;$/, "", database)
      if (sub(/^-reuse-previous=on "dbname=./, "\"", database)) sub(/."$/, "\"", database)
      database = unquoted(database)
    }
    '"$1"
}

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
