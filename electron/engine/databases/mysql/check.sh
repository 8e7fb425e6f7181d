#!/bin/sh
# Follows session.sh. Runs CHECK TABLE on every table. Its messages are left out, because they can quote a row.
quoted() { printf "'\`', replace(%s, '\`', '\`\`'), '\`'" "$1"; }
statements=$(run -r -e "select concat('check table ', $(quoted table_schema), '.', $(quoted table_name), ';')
  from information_schema.tables where table_type in ('BASE TABLE', 'SYSTEM VERSIONED')
    and table_schema not in ('mysql', 'information_schema', 'performance_schema', 'sys')") || exit
tab=$(printf '\t')
printf '%s\n' "$statements" "select '-', '-', 'done';" | run --binary-mode |
  while IFS=$tab read -r table _ kind text; do
    case $kind:$text in
      status:OK | 'status:Table is already up to date') echo ok ;;
      [Ee]rror:* | status:*) printf 'corrupt %s\n' "$table" ;;
      done:) echo 'done' ;;
    esac
  done
