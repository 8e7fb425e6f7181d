#!/bin/sh
# Precedes the other scripts. The first argument is the work folder. An obstacle is reported with exit status 0, so
# that any other status means that the target or the link has failed.
work=$1
shift
export LC_ALL=C
unset TAR_OPTIONS
umask 022

unable() {
  echo "Unable: $*"
  exit 0
}

failed() {
  unable "$1 failed: $(grep . "$work/errors" | head -n 1 | cut -c 1-300)"
}

need_space() {
  free=$(($(stat -f -c '%a * %S' "$work")))
  [ "$free" -gt "$1" ] || unable "it needs $(($1 / 1000000 + 1)) MB, but only $((free / 1000000)) MB is free"
}

remove() {
  rm -rf -- "$@" 2> /dev/null || { chmod -R u+rwX -- "$@" 2> /dev/null; rm -rf -- "$@"; }
}

# A script of an interrupted attempt may still be running.
lock() {
  exec 9< "$work"
  until flock -w 5 9; do
    echo 'Waiting: lock'
  done
}

counter() {
  sed -n "s/^$2: //p" "/proc/$1/io" 2> /dev/null | grep . || echo 0
}

# Waits for a background job, and prints the bytes that it has written. Stops the job if the laptop has gone, or after
# ten minutes without input, because older versions of restic wait for a silent store forever.
follow() {
  (
    trap '' PIPE
    idle=0 last=0
    while sleep 1 > /dev/null && kill -0 "$1"; do
      now=$((($(counter "$1" rchar) + $(counter "$1" wchar)) / 65536))
      idle=$((now > 0 && now == last ? idle + 1 : 0))
      last=$now
      [ "$idle" -lt 600 ] && echo "Bytes: $(($2 + $(counter "$1" wchar)))" && continue
      echo 'no data for ten minutes' >> "$work/errors"
      kill "$1"
    done
  ) 2> /dev/null 9<&- &
  reporter=$!
  wait "$1"
  status=$?
  kill "$reporter" 2> /dev/null
  return "$status"
}
