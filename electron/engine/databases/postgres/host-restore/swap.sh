#!/bin/sh
# Restarts the server on the restored files. Arguments: its unit, a script that succeeds once it answers, and the
# arguments of the script that moves the files.
# shellcheck disable=SC2154,SC2034 # enter.sh sets and reads the variables.
set -e
unit=$1 probe=$2
shift 2
# A lost link must not leave the server stopped.
trap '' HUP PIPE
exec 8> "$state.swap"
flock 8
systemctl stop -- "$unit"
run_script "$@"
# Debian's unit takes two more seconds to report its start than the server takes to answer.
systemctl start --no-block -- "$unit"
script=$probe
deadline=$(($(date +%s) + 300))
while sleep 0.05 && [ "$(date +%s)" -lt "$deadline" ] && ! systemctl is-failed --quiet -- "$unit"; do
  ! run_script || exit 0
done
echo "The restored server does not answer. See the log of $unit." >&2
exit 1
