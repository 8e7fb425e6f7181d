/**
 * Defines `$read_postgres` and `$read_mysql`: scripts that describe a database server. A source runs them with `sh -c`
 * where the server's client is. Passwords come from that place's environment and never appear in an argument.
 * With the arguments `tables DATABASE`, they list the tables of that database instead.
 */
import { shellText } from '../../../../contract/quoting.ts';
import { sh } from './sh.ts';

/** The official images accept each variable also as NAME_FILE. */
const SETTING = sh`
setting() {
  for name; do
    eval "value=\$$name file=\$$name""_FILE"
    [ -z "$value" ] || { printf %s "$value"; return; }
    [ ! -r "$file" ] || { cat "$file"; return; }
  done
}`;

/** Prints one JSON object for the server, then one for each database. */
const POSTGRES = sh`
${SETTING}
for bin in /usr/lib/postgresql/*/bin /usr/pgsql-*/bin; do [ ! -x "$bin/psql" ] || PATH=$bin:$PATH; done
user=$(setting POSTGRES_USER)
export PGUSER="\${user:-postgres}" PGDATABASE=postgres PGCONNECT_TIMEOUT=10 PGCLIENTENCODING=UTF8
export PGPASSWORD="$(setting POSTGRESQL_POSTGRES_PASSWORD POSTGRES_PASSWORD POSTGRESQL_PASSWORD)"
export PGOPTIONS="-c default_transaction_read_only=on -c search_path=pg_catalog -c statement_timeout=60s"
run() { psql -XqAtw -v ON_ERROR_STOP=1 "$@"; }
each="select jsonb_build_object('database', current_database(),
  'tables', (select count(*) from pg_class c where relkind in ('r', 'p') and oid >= 16384
    and not exists (select from pg_depend where objid = c.oid and deptype = 'e')),
  'extensions', (select jsonb_agg(jsonb_build_object('name', extname, 'version', extversion)) from pg_extension));"
query="select regexp_replace(encode(convert_to(datname, 'UTF8'), 'hex'), '..', '%\\&', 'g')
  from pg_database where datallowconn and not datistemplate"
names=$(run -c "$query") || { export PGHOST=127.0.0.1; names=$(run -c "$query"); } || exit
if [ "$0" = tables ]; then
  export PGDATABASE="$1"
  run -c "select oid::regclass from pg_class c where relkind in ('r', 'p') and oid >= 16384
    and not exists (select from pg_inherits where inhrelid = c.oid)
    and not exists (select from pg_depend where objid = c.oid and deptype = 'e')"
  exit
fi
{
  echo "select jsonb_build_object('version', current_setting('server_version'), 'user', current_user,
    'port', current_setting('port')::int, 'archiving', current_setting('archive_mode') <> 'off',
    'available', (select jsonb_agg(name) from pg_available_extensions),
    'roles', (select jsonb_agg(to_jsonb(r) - 'oid') from pg_authid r where rolname !~ '^pg_'),
    'members', (select jsonb_agg(jsonb_build_object('role', pg_get_userbyid(roleid),
      'member', pg_get_userbyid(member), 'admin', admin_option)) from pg_auth_members),
    'settings', (select jsonb_agg(jsonb_build_object('role', rolname, 'database', datname, 'values', setconfig))
      from pg_db_role_setting left join pg_roles r on r.oid = setrole left join pg_database d on d.oid = setdatabase),
    'databases', (select jsonb_agg(jsonb_build_object('name', datname, 'owner', pg_get_userbyid(datdba),
      'encoding', pg_encoding_to_char(encoding), 'collation', datcollate, 'size', pg_database_size(oid),
      'grants', (select jsonb_agg(jsonb_build_object('to', case when grantee > 0 then pg_get_userbyid(grantee) end,
        'privilege', privilege_type)) from aclexplode(datacl)))) from pg_database where not datistemplate));"
  for name in $names; do printf '\\connect postgresql:///%s\n%s\n' "$name" "$each"; done
} | run`;

/**
 * Prints rows whose first column is their type. A random root password leaves only the application's account, which
 * cannot see other databases, so the folders of the data directory are listed too.
 */
const MYSQL = sh`
${SETTING}
client=$(command -v mariadb || command -v mysql) || { echo "no database client was found" >&2; exit 1; }
run() { "$client" --user="$user" --connect-timeout=10 --default-character-set=utf8mb4 -BN "$@"; }
database=$1
login() {
  user=$1; export MYSQL_PWD="$2"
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
  folder=$(run -r -e "select @@datadir") && cd "$folder" || exit
  for name in */; do [ ! -d "$name" ] || printf 'folder\t%s\n' "\${name%/}"; done
fi`;

export const DATABASE_SCRIPTS = `read_postgres=${shellText(POSTGRES)}\nread_mysql=${shellText(MYSQL)}`;
