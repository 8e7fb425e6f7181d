#!/bin/sh
# Terminates programs when stdin ends. Each input line is a tab-separated list of what is running: `-GROUP` for a process
# group, and `NAME=MARKER` for processes that have left their group (Linux only).
# $0 is a PID, or `none`. If that process is still alive, the cleanup is cancelled.
while IFS= read -r line; do
  running=$line
done
[ -n "$running" ] || exit
if [ "$0" != none ]; then
  sleep 1
  kill -s 0 "$0" && exit
fi
IFS=$(printf '\n\t')

# Fails if no process is left to receive the signal.
signal() {
  found=
  for target in $running; do
    case $target in
      -*) kill -s "$1" -- "$target" && found=yes ;;
      *)
        pids=$(grep -lzxF -- "$target" /proc/[0-9]*/environ | cut -d / -f 3)
        for pid in $pids; do
          kill -s "$1" "$pid" && found=yes
        done
        ;;
    esac
  done
  [ -n "$found" ]
}

for name in TERM CONT 0 0 0 0 KILL; do
  signal $name || exit
  [ $name = TERM ] || sleep 1
done
