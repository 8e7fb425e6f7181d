#!/bin/sh
# Prints one JSON object for the server, then one for each database.
[ -z "$BLACKSTART_PORT" ] || export PGPORT="$BLACKSTART_PORT"
for bin in /usr/lib/postgresql/*/bin /usr/pgsql-*/bin; do [ ! -x "$bin/psql" ] || PATH=$bin:$PATH; done
user=$(setting POSTGRES_USER)
export PGUSER="${user:-postgres}" PGDATABASE=postgres PGCONNECT_TIMEOUT=10 PGCLIENTENCODING=UTF8
PGPASSWORD=$(setting POSTGRESQL_POSTGRES_PASSWORD POSTGRES_PASSWORD POSTGRESQL_PASSWORD)
export PGPASSWORD
export PGOPTIONS="-c default_transaction_read_only=on -c search_path=pg_catalog -c statement_timeout=60s"
run() { psql -XqAtw -v ON_ERROR_STOP=1 "$@"; }
each="select jsonb_build_object('database', current_database(),
  'tables', (select count(*) from pg_class c where relkind in ('r', 'p') and oid >= 16384
    and not exists (select from pg_depend where objid = c.oid and deptype = 'e')),
  'extensions', (select jsonb_agg(jsonb_build_object('name', extname, 'version', extversion)) from pg_extension));"
query="select regexp_replace(encode(convert_to(datname, 'UTF8'), 'hex'), '..', '%\\&', 'g')
  from pg_database where datallowconn and not datistemplate"
if ! names=$(run -c "$query"); then
  export PGHOST=127.0.0.1
  names=$(run -c "$query") || exit
fi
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
} | run
