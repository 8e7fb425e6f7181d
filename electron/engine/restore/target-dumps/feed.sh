#!/bin/sh
# Gives a dump on this host to a database client. Arguments: the dump, its form, the program that feeds the sessions on
# stdin, the mark of a placeholder, and the client's command.
dump=$1.plain form=$2 program=$3 mark=$4
shift 4
if [ "$form" = archive ]; then
  # The workers of pg_restore open their stdin again, as another account. The folder around the dump stays private.
  chmod a+r -- "$dump" && exec "$@" < "$dump"
  exit
fi
jobs=$(($(nproc 2> /dev/null || echo 1) + 1))
[ "$jobs" -le 8 ] || jobs=8
exec perl -e "$program" -- "$dump" "$mark" "$jobs" "$@"
