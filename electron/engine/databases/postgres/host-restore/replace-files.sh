#!/bin/sh
# Moves the restored files into the data directory of the stopped server. It can be repeated.
# Argument: what later steps recognise this restore by.
# shellcheck disable=SC2154 # common.sh sets the variables.
set -e
lock
[ -d "$new" ] || exit 0
if [ -e "$data/postmaster.pid" ] || [ -e "$new/postmaster.pid" ]; then
  echo 'The server has not stopped.' >&2
  exit 1
fi

find_present() {
  find "$data" -mindepth 1 -maxdepth 1 ! -name 'blackstart-*' ! -name lost+found "$@"
}

# Users may have written to what this run has restored before, so that is kept, and on the same file system.
if [ ! -e "$work/emptied" ]; then
  if [ -e "$state/swapped" ]; then
    name=blackstart-before_$(date -u +%Y%m%d_%H%M%S)
    kept=$data.$name
    if mountpoint -q "$data" || [ ! -w "${data%/*}" ]; then kept=$data/$name; fi
    mkdir "$kept"
    find_present -exec mv -t "$kept" -- {} +
    echo "Kept: $kept"
  else
    find_present -exec rm -rf -- {} +
  fi
  : > "$work/emptied"
fi
echo "$1" > "$state/swapped"
find "$new" -mindepth 1 -maxdepth 1 ! -name lost+found -exec mv -t "$data" -- {} +
rm -rf "$work"
sync "$data"
