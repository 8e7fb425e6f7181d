#!/bin/sh
# Starts a host on a sandbox server, with the arguments of `keep`. REMOVE_HOST and START_HOST contain scripts.

# A lost connection or a power failure may have left hosts behind.
for old in /var/tmp/blackstart-host.*; do
  if [ -O "$old" ] && [ ! -h "$old" ] && [ -e "$old/keeper" ]; then
    grep -qsF "$old/keep" "/proc/$(cat "$old/keeper")/cmdline" || sh -c "$REMOVE_HOST" sh "$old"
  fi
done </dev/null
folder=$(mktemp -d /var/tmp/blackstart-host.XXXXXX) || exit
exec sh -c "$START_HOST" "$folder" "$@"
