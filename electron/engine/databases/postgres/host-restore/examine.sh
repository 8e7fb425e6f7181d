#!/bin/sh
# Runs the SQL on stdin. Until the swap, a temporary server on the restored files answers. Argument: the step's database.
# shellcheck disable=SC2154 # common.sh sets the variables.
lock
if [ -d "$new" ]; then
  is_disposable || unable 'its server has received tables during the restore. Stop the program that writes to it, and drop them'
  require_no_archiving
  start_server || unable "$(describe_error 'the start of the restored server' "$state/log")"
  export PGHOST="$state"
fi
query "$1" -f - 2> "$state/errors" || unable "$(describe_error 'a query' "$state/errors")"
