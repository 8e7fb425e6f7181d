#!/bin/sh
# Follows session.sh. An error can quote a row, so it is not shown.
search="set row_security = off; set client_min_messages = error; set statement_timeout = 0; set lock_timeout = '30s';
  select format(
    'select distinct ''='' || json_build_array(current_database(), %L::text, v.name) from only %s t, lateral (values %s) v (name, value) where v.value ~ %L',
    regexp_replace(c.oid::regclass::text, '^public[.]', ''), c.oid::regclass,
    string_agg(format(case typname when 'bytea' then '(%L, encode(t.%I, ''escape''))' else '(%L, t.%I::text)' end, attname, attname), ', '), '$2')
  from pg_class c join pg_attribute on attrelid = c.oid join pg_type y on y.oid = atttypid
  where c.oid >= 16384 and relkind in ('r', 'm') and relispopulated and relpersistence <> 't'
    and attnum > 0 and typcategory in ('S', 'I', 'A', 'U', 'C') and typname <> 'uuid'
  group by c.oid \\gexec"
names=$(run -c "select regexp_replace(encode(convert_to(datname, 'UTF8'), 'hex'), '..', '%\\&', 'g')
  from pg_database where datallowconn and not datistemplate and datconnlimit <> -2") || exit
{
  printf '\\set ON_ERROR_STOP off\n'
  for name in $names; do printf '\\connect postgresql:///%s\n%s\n' "$name" "$search"; done
  printf '\\echo =done\n'
} | run 2>&1 | sed -n 's/^=//p; t; s/..*/cut/p' | uniq
