#!/bin/sh
# Removes what an earlier attempt has left, and creates the work folder. Argument: the bytes that the restore needs.
# shellcheck disable=SC2154 # common.sh sets the variables.
lock
remove_work
free=$(($(stat -f -c '%a * %S' "$data")))
[ "$free" -gt "$1" ] || unable "it needs $(($1 / 1000000 + 1)) MB, but only $((free / 1000000)) MB is free. Free up space for $data"
mkdir -p "$work/store" || unable "it cannot create $work. Correct the file system"
echo "Work: $work"
