#!/bin/sh
# Follows session.sh. An error can quote a row, so it is not shown.
# shellcheck disable=SC2154 # session.sh sets the variable.
quoted() { printf "'\`', replace(%s, '\`', '\`\`'), '\`'" "$1"; }
text="'convert(', $(quoted column_name), ' using latin1)'"
pattern=$2
shift 2
# The regular expression takes four times as long, so it only confirms a match.
candidates=$(for address; do printf "%s, ' like ''%%%s%%'' or ', " "$text" "$address"; done)
case $(run -e 'select version()') in
  *MariaDB*) limits='set max_statement_time = 0, lock_wait_timeout = 30;' ;;
  *) limits='set max_execution_time = 0, lock_wait_timeout = 30;' ;;
esac
statements=$(run -r -e "set group_concat_max_len = 16000000;
  select concat('select concat_ws(char(10 using ascii), null, ',
    group_concat('if(max((', $candidates 'false) and ', $text, ' regexp ''$pattern''), concat(''='', json_array(',
      quote(table_schema), ', ', quote(table_name), ', ', quote(column_name), ')), null)'),
    ') from ', $(quoted 'min(table_schema)'), '.', $(quoted 'min(table_name)'), ';')
  from information_schema.columns join information_schema.tables using (table_schema, table_name)
  where table_type in ('BASE TABLE', 'SYSTEM VERSIONED') and data_type regexp 'char|text|blob|binary|json|inet'
    and table_schema not in ('mysql', 'information_schema', 'performance_schema', 'sys')
  group by hex(table_schema), hex(table_name)") || exit
# Another account may not see every database.
[ "$user" = root ] || echo cut
printf '%s\n' "$limits" "$statements" "select '=done';" | run -r --binary-mode --force 2>&1 |
  sed -n '/[Ww][Aa][Rr][Nn][Ii][Nn][Gg][]:]/ { /^=/!d; }; s/^=//p; t; s/..*/cut/p' | uniq
