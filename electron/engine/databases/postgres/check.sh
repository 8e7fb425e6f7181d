#!/bin/sh
# Follows session.sh. Reads every row, and verifies the B-tree indexes if the server has amcheck. Nothing is committed.
export PGOPTIONS='-c search_path=pg_catalog -c statement_timeout=0 -c client_min_messages=notice'
check="begin read write; do \$\$ declare amcheck text; one record; begin
  if current_setting('is_superuser')::bool and exists (select from pg_available_extensions where name = 'amcheck') then
    create extension if not exists amcheck schema pg_catalog;
    select extnamespace::regnamespace into amcheck from pg_extension where extname = 'amcheck';
  end if;
  for one in select c.oid::regclass as name, relkind from pg_class c
    left join pg_am a on a.oid = relam left join pg_index on indexrelid = c.oid
    where relpersistence = 'p' and (c.oid >= 16384 or amcheck is not null) and (relkind in ('r', 'm') and relispopulated
      or relkind = 'i' and amname = 'btree' and indisvalid and amcheck is not null)
  loop begin
    if one.relkind = 'i' then
      execute format('select %s.bt_index_check(%L, true)', amcheck, one.name);
    else
      execute format('select count(row(t.*)::text) from only %s t', one.name);
    end if;
    -- The rollback releases the lock, so that any number of tables can be checked.
    raise no_data_found;
  exception
    when no_data_found then raise notice '=ok';
    when undefined_table then null;
    when internal_error or undefined_file then raise notice '=corrupt %.%', current_database(), one.name;
  end; end loop;
end \$\$; rollback;"
names=$(run -c "select regexp_replace(encode(convert_to(datname, 'UTF8'), 'hex'), '..', '%\\&', 'g')
  from pg_database where datallowconn and not datistemplate and datconnlimit <> -2") || exit
{
  for name in $names; do printf '\\connect postgresql:///%s\n%s\n' "$name" "$check"; done
  echo "select ' =done';"
} | run 2>&1 | sed -nE 's/^[^=]* =(ok|done|corrupt .*)$/\1/p'
