#!/bin/sh
# Prints whether the target's own configuration of pgBackRest leads to the backup.
# Arguments: the stanza, the backup's label, whether the program must match its package, and whether to ask the store.
program=$(command -v pgbackrest) || unable 'pgbackrest is not installed. Install it'
[ "$3" != true ] || matches_package "$program" || unable 'pgbackrest does not match its package. Reinstall it'
if [ "$4" = true ] && timeout 30 pgbackrest --stanza="$1" --output=json info 2> /dev/null | grep -qF "\"label\":\"$2\""; then
  echo 'Direct: true'
fi
