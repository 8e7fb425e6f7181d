#!/bin/sh
# Starts a host on a sandbox server, with the arguments of `keep`. REMOVE_HOST and START_HOST contain scripts.
# STANDBY is the folder of the standby that the host refreshes, or empty.

# A lost connection or a power failure may have left hosts behind.
for old in /var/tmp/blackstart-host.*; do
  if [ -O "$old" ] && [ ! -h "$old" ] && [ -e "$old/keeper" ]; then
    grep -qsF "$old/keep" "/proc/$(cat "$old/keeper")/cmdline" || sh -c "$REMOVE_HOST" sh "$old"
  fi
done </dev/null

fail() {
  echo "needs $*"
  exit 1
}

# The lock belongs to this shell, so that no process in the host inherits it.
if [ -n "$STANDBY" ]; then
  [ -e "$STANDBY/owner" ] || fail 'A standby, but HERE has lost its folder. Set the standby again.'
  exec 8<"$STANDBY/owner"
  flock -w 20 8 || fail 'The end of the refresh that is running on HERE.'
  [ ! -e "$STANDBY/taken-over" ] || fail 'Another standby, because HERE has taken over.'
fi
folder=$(mktemp -d /var/tmp/blackstart-host.XXXXXX) || exit
sh -c "$START_HOST" "$folder" "$@" 8<&-
exit
