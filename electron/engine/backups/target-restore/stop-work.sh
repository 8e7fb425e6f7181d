#!/bin/sh
# A restore outlasts its connection, and its programs can outlast the restore. All of them have the path of their work
# folder in BLACKSTART_WORK.

list_work() {
  grep -lsF "BLACKSTART_WORK=$1:" /proc/[0-9]*/environ | cut -d / -f 3
}

# Argument: the work folder. Fails if a program is left after 20 seconds.
stop_work() {
  for try in $(seq 100); do
    working=$(list_work "$1")
    [ -n "$working" ] || return 0
    signal=TERM
    [ "$try" -lt 50 ] || signal=KILL
    # shellcheck disable=SC2086 # It has several ids.
    kill -s "$signal" $working 2> /dev/null
    sleep 0.2
  done
  return 1
}
