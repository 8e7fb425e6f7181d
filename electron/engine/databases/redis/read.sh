#!/bin/sh
# Follows login.sh. Prints NAME:VALUE lines.
$BLACKSTART_CLIENT info | tr -d '\r' | grep -E '^((redis|valkey)_version|(redis|server)_mode|tcp_port|role|aof_enabled):' || exit
# CONFIG may be disabled, and these lines are then missing.
for name in save dir; do
  $BLACKSTART_CLIENT config get "$name" | awk -v name="$name" 'NR == 1 && $0 != name { exit } NR == 2 { print name ":" $0 }'
done
# The reply is empty for a command that was renamed.
for name in save slaveof; do
  [ -n "$($BLACKSTART_CLIENT command info "$name")" ] || echo "lacks:$name"
done
