#!/bin/sh
# Runs several commands in turn, whether or not they fail. The marker ends the output of each, with its exit status.
# Arguments: the marker, the start that all command lines have in common, and the rest of each.
marker=$1 start=$2
shift 2
for rest; do
  (eval "exec $start$rest") < /dev/null
  status=$?
  echo "$marker" >&2
  echo "$marker $status"
done
