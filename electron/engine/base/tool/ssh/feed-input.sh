#!/bin/sh
# Copies stdin to a command's named pipe, in the background. It follows processes.sh.
# The input is terminated by END_MARKER, which is not passed to the program. If the marker is missing, the connection was
# lost. The program is then killed without seeing EOF, because it might otherwise commit a partial dump.
# shellcheck disable=SC2154 # The command's script sets `state`.
exec 3<&0
(
  trap '' TERM HUP
  exec 2>/dev/null >"$state/input"
  read -r self _ </proc/self/stat
  echo "$self" >"$state/feeder"
  # The tail of uutils would open a named pipe again, and wait forever if its writer has already finished.
  head -c -${#END_MARKER} <"$state/copy" &
  last=$(tee "$state/copy" <&3 | tail -c ${#END_MARKER})
  if wait $!; then
    # From a pipe, that tail may also print more bytes than it was asked for.
    case $last in *"$END_MARKER") exit ;; esac
    [ ! -p "$state/input" ] || stop "$state"
  fi
  while [ -p "$state/input" ]; do
    sleep 1
  done
) &
