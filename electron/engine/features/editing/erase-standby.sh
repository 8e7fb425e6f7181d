#!/bin/sh
# Removes a standby's data. Arguments: its folder, and the server system that it belongs to.
set -e
[ "$(cat "$1/owner" 2> /dev/null)" = "$2" ] || exit 0
if ! flock -w 20 "$1/owner" rm -rf "$1/data"; then
  echo 'A refresh is running. Wait for its end.' >&2
  exit 1
fi
rm -rf "$1"
