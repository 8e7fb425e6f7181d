#!/bin/bash
# shellcheck disable=SC2016 # The dollar signs are for awk.
# Verifies a PostgreSQL dump, and writes it with the roles that it needs. See ManualStaging.
# It follows read-sql.sh.

# pg_restore reads all data of an archive to print it. That of the target has the right version.
print_sql() {
  if [ "$form" = archive ]; then
    client pg_restore --file=- < "$BACKUP"
  else
    cat "$BACKUP"
  fi
}

case $(head -c 7 "${BACKUP:?}" | tr -d '\0') in
  PGDMP* | toc.dat) form=archive ;;
  *) form=sql ;;
esac
fact form "$form"

# Each header must have its footer. The outline keeps the statements that name roles or extensions.
print_sql | read_sql '
  statement ~ /^-- (PostgreSQL database (cluster )?dump|Adminer.* dump)$/ { unfinished++; has_marker = 1 }
  statement ~ /^-- (PostgreSQL database (cluster )?dump complete$|[0-9-]+ [0-9]+:[0-9]+:[0-9])/ && unfinished { unfinished-- }
  statement ~ /^CREATE (UNLOGGED )?TABLE / && !seen[database]++ { print database }
  statement ~ /^(\\connect|SET|ALTER|GRANT|REVOKE|CREATE (ROLE|POLICY|USER|EXTENSION)) / { print statement > "outline" }
  END {
    printf "" > "outline"
    if (!has_marker) printf "" > "unmarked"
    exit unfinished || in_copy || in_string
  }' > databases || fail 'The dump is truncated, or could not be read.'
[ -s databases ] || fail 'The dump is truncated, or has no tables.'
[ ! -e unmarked ] || echo 'Warning: this kind of dump has no end marker. Check that the last tables are complete.' >&2
fact databases "$(paste -sd ' ' databases)"

# Older servers lack transaction_timeout, and another host lacks the tablespaces.
portable='
  statement ~ /^SET (transaction_timeout|default_tablespace) / { next }
  statement ~ /^(CREATE|ALTER|DROP|COMMENT ON|(GRANT|REVOKE) .* ON) TABLESPACE / { next }'

# In restricted mode, psql runs no command that a dump contains. Versions before August 2025 reject that mode.
export RESTRICT_KEY=
if [ "$form" = sql ] && [[ $(client psql --help=commands < /dev/null 2>&1) == *'\restrict'* ]]; then
  RESTRICT_KEY=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
fi

export SELECTED=
if [ "${ALL_DATABASES:?}" = true ]; then
  ! grep -qx '' databases || fail 'The dump does not create its own databases.'
  # An existing role keeps its password, because the next connection could otherwise fail.
  read_sql "$portable"'
    ENVIRON["RESTRICT_KEY"] == "" && statement ~ /^\\(un)?restrict / { next }
    statement ~ /^(DROP (DATABASE|ROLE)|CREATE ROLE|CREATE DATABASE "?(postgres|template1)"?) / { next }
    statement ~ /^ALTER ROLE .* WITH / { sub(/ PASSWORD [^ ;]+/, "") }
    statement ~ /^CREATE DATABASE / { sub(/ TABLESPACE = [^ ;]+/, "") }
    { print }
    statement ~ /^CREATE EXTENSION (IF NOT EXISTS )?"?timescaledb"?[ ;]/ { print "SET timescaledb.restoring = on;" }' < "$BACKUP" > data
elif [ "$form" = archive ]; then
  ln -s "$BACKUP" data
else
  SELECTED=$(select_database)
  # A new database has nothing to drop, but it already has the public schema.
  read_sql "$portable"'
    BEGIN { if (ENVIRON["RESTRICT_KEY"] != "") print "\\restrict " ENVIRON["RESTRICT_KEY"] }
    database != ENVIRON["SELECTED"] || statement ~ /^(\\(connect|restrict|unrestrict) |CREATE SCHEMA "?public"?;)/ { next }
    statement ~ /^((CREATE|DROP|ALTER|COMMENT ON|(GRANT|REVOKE) [A-Z, ]+ ON) DATABASE|ALTER ROLE) .*;$/ { next }
    statement ~ /^CREATE / { has_created = 1 }
    has_created || statement !~ /^(DROP |ALTER .* DROP |SELECT .*lo_unlink)/' < "$BACKUP" > data
fi

# Existing roles are left unchanged. A non-superuser must be a member of a role to assign objects to it.
read_sql '
  function literal(text) {
    gsub(q, q q, text)
    return q text q
  }
  function roles_after(words,   rest, role) {
    if (!match(statement, words)) return ""
    rest = substr(statement, RSTART + RLENGTH)
    while (match(rest, /^("([^"]|"")+"|[a-z_][a-z0-9_$]*)/)) {
      role = unquoted(substr(rest, 1, RLENGTH))
      rest = substr(rest, RLENGTH + 1)
      if (is_wanted && role != "public") needed[role] = 1
      if (!sub(/^, /, "", rest)) break
    }
    return role
  }
  { is_wanted = ENVIRON["ALL_DATABASES"] == "true" || database == ENVIRON["SELECTED"] }
  /^ALTER ROLE .* WITH / {
    role = roles_after("^ALTER ROLE ")
    login[role] = / NOLOGIN/ ? "NOLOGIN" : "LOGIN"
    if (match($0, / PASSWORD [^ ;]+/)) login[role] = login[role] substr($0, RSTART, RLENGTH)
  }
  !is_wanted { next }
  /^CREATE EXTENSION (IF NOT EXISTS )?"?timescaledb"?[ ;]/ { timescale = "true" }
  /^CREATE EXTENSION (IF NOT EXISTS )?"?pg_cron"?[ ;]/ { cron = "true" }
  /^SET client_encoding / && encoding == "" { encoding = $4; gsub(/[^A-Za-z0-9_]/, "", encoding) }
  /^(GRANT|ALTER DEFAULT|CREATE POLICY) / { roles_after(" TO ") }
  /^(REVOKE|ALTER DEFAULT) / { roles_after(" FROM ") }
  /^SET SESSION AUTHORIZATION / { gsub(q, "\"", statement) }
  { role = roles_after("(^CREATE ROLE| OWNER TO| FOR ROLE|^CREATE USER MAPPING FOR|^SET SESSION AUTHORIZATION) ") }
  /^(ALTER TABLE|SET SESSION) / && role != "" && ++tables[role] > tables[main] { main = role }
  END {
    application = ENVIRON["OWNER"] == "" ? main : ENVIRON["OWNER"]
    owners = main != "" && (application in needed) ? "backup" : "place"
    print encoding "\n" main "\n" owners "\n" timescale "\n" cron > "about"
    if (application != "") needed[application] = 1
    if (encoding != "") print "SET client_encoding = " literal(encoding) ";"
    for (role in needed) {
      if (!(role in login)) login[role] = role == application ? "LOGIN" : "NOLOGIN"
      name = role
      gsub(/"/, "\"\"", name)
      name = "\"" name "\""
      notice = "The role % was created " (login[role] ~ /PASSWORD/ ? "with its original" : "without a") " password."
      block = "BEGIN IF to_regrole(" literal(name) ") IS NULL THEN CREATE ROLE " name " " login[role] ";"
      block = block " IF NOT current_setting(" literal("is_superuser") ")::bool THEN GRANT " name " TO CURRENT_USER; END IF;"
      block = block " RAISE NOTICE " literal(notice) ", " literal(role) "; END IF; END"
      print "DO " literal(block) ";"
    }
    print "SELECT " literal("Created:") ";"
  }' < outline > roles.sql
fact encoding "$(sed -n 1p about)"
fact main_owner "$(sed -n 2p about)"
fact owners "$(sed -n 3p about)"
fact timescale "$(sed -n 4p about)"
fact cron "$(sed -n 5p about)"

echo "SELECT 'All tables are counted.';" > counts.sql
