#!/bin/sh
# Ends the sandboxes on a standby, and removes an unfinished refresh. Arguments: the standby's folder, and the system's.
set -e
[ -e "$1/owner" ] || exit 0
: > "$1/taken-over"
until flock -w 1 "$1/owner" true; do
  for host in /var/tmp/blackstart-host.*; do
    keeper=$(cat "$host/keeper" 2> /dev/null) || continue
    ! grep -qsF "$host/keep" "/proc/$keeper/cmdline" || kill "$keeper" || :
  done
done
rm -rf "${2%/*}"/.blackstart-restore_*
cd "$2" 2> /dev/null || exit 0
find . -mindepth 1 -maxdepth 1 ! -name current ! -name "$(readlink current || echo current)" -exec rm -rf {} +
