#!/bin/sh
# Restarts the server on the restored files. Arguments: its unit, and those of the script that moves the files.
# shellcheck disable=SC2154 # enter.sh sets the variables.
set -e
unit=$1
shift
# A lost link must not leave the server stopped.
trap '' HUP PIPE
exec 8> "$state.swap"
flock 8
systemctl stop -- "$unit"
run_script "$@"
systemctl start -- "$unit"
for _ in $(seq 600); do
  ! runuser -u postgres -- psql -XAtw --port="$port" -c '' postgres 2> /dev/null || exit 0
  sleep 0.5
done
echo "The restored server does not answer. See the log of $unit." >&2
exit 1
