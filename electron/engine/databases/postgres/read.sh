#!/bin/sh
# Prints one JSON object for the server, then one for each database, and one for the jobs of pg_cron.
# shellcheck disable=SC2154 # session.sh sets the variables.
if [ "$is_superuser" = on ]; then
  roles=pg_authid
  # Files outside the data directory come back with the image or the configuration files. A packaged server keeps its own
  # postgresql.conf, so only the settings of extensions are taken from there. Such a file can include others from the data
  # directory and override them, as in Immich's image, so the value that wins is taken.
  files="(with inside as (select name, setting from pg_settings where name in ('config_file', 'hba_file', 'ident_file')
      and strpos(setting, current_setting('data_directory') || '/') = 1),
    content as (select name, encode(pg_read_binary_file(setting, 0, 10000000, true), 'base64') as text from inside)
    select jsonb_build_object(
      'values', (select coalesce(jsonb_object_agg(lower(name), setting order by seqno), '{}') from pg_file_settings
        where name is not null and setting is not null and (name like '%.%' or exists (select from inside where name = 'config_file')
          or lower(name) in (select lower(name) from pg_file_settings
            where sourcefile like '%/postgresql.auto.conf' or strpos(sourcefile, current_setting('data_directory') || '/') = 1))),
      'hba_file', (select text from content where name = 'hba_file'),
      'ident_file', (select text from content where name = 'ident_file'),
      'templates', array(select datname from pg_database where datistemplate and datname !~ '^template[01]' order by 1)))"
  standby="case when pg_is_in_recovery() then jsonb_build_object(
    'conninfo', (select setting from pg_settings where name = 'primary_conninfo'),
    'slot', (select setting from pg_settings where name = 'primary_slot_name'),
    'auto_conf', encode(pg_read_binary_file('postgresql.auto.conf', 0, 1000000, true), 'base64')) end"
else
  roles=pg_roles files=null standby=null
fi

each="select jsonb_build_object('database', current_database(),
  'tables', (select count(*) from pg_class c where relkind in ('r', 'p') and oid >= 16384
    and not exists (select from pg_depend where objid = c.oid and deptype = 'e')),
  'is_empty', not exists (select from (select oid from pg_class where relkind in ('r', 'p', 'v', 'm', 'f', 'S')
      union all select oid from pg_proc union all select oid from pg_type where typtype in ('e', 'd')
      union all select oid from pg_namespace where nspname !~ '^pg_') o
    where oid >= 16384 and not exists (select from pg_depend where objid = o.oid and deptype = 'e'))
    and not exists (select from pg_largeobject_metadata),
  'extensions', (select jsonb_agg(jsonb_build_object('name', extname, 'version', extversion, 'schema', nspname))
    from pg_extension join pg_namespace n on n.oid = extnamespace));
  select 'select jsonb_build_object(''jobs_of'', current_database(), ''jobs'', jsonb_agg(j)) from cron.job j'
    from pg_extension where extname = 'pg_cron' and current_setting('is_superuser')::bool \\gexec"
names=$(run -c "select regexp_replace(encode(convert_to(datname, 'UTF8'), 'hex'), '..', '%\\&', 'g')
  from pg_database where datallowconn and not datistemplate and has_database_privilege(oid, 'connect')") || exit
{
  echo "select jsonb_build_object('version', current_setting('server_version'), 'user', current_user,
    'port', current_setting('port')::int, 'archiving', current_setting('archive_mode') <> 'off',
    'standby', $standby, 'files', $files,
    'runs_jobs', (select setting::bool from pg_settings where name = 'cron.launch_active_jobs'),
    'available', (select jsonb_agg(name) from pg_available_extensions),
    'roles', (select jsonb_agg(to_jsonb(r) - 'oid') from $roles r where rolname !~ '^pg_'),
    'members', (select jsonb_agg(jsonb_build_object('role', pg_get_userbyid(roleid),
      'member', pg_get_userbyid(member), 'admin', admin_option)) from pg_auth_members),
    'settings', (select jsonb_agg(jsonb_build_object('role', rolname, 'database', datname, 'values', setconfig))
      from pg_db_role_setting left join pg_roles r on r.oid = setrole left join pg_database d on d.oid = setdatabase),
    'databases', (select jsonb_agg(jsonb_build_object('name', datname, 'owner', pg_get_userbyid(datdba),
      'encoding', pg_encoding_to_char(encoding), 'collation', datcollate, 'ctype', datctype,
      'provider', j -> 'datlocprovider', 'locale', coalesce(j -> 'datlocale', j -> 'daticulocale'), 'rules', j -> 'daticurules',
      'size', case when has_database_privilege(d.oid, 'connect') then pg_database_size(d.oid) end,
      'grants', (select jsonb_agg(jsonb_build_object('to', case when grantee > 0 then pg_get_userbyid(grantee) end,
        'privilege', privilege_type)) from aclexplode(datacl)))) from pg_database d, to_jsonb(d) j where not datistemplate));"
  for name in $names; do printf '\\connect postgresql:///%s\n%s\n' "$name" "$each"; done
} | run
