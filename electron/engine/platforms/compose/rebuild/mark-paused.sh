#!/bin/sh
# Marks the paused services in the folder $d, and prints that folder. Arguments: PROJECT [SERVICE]...
# shellcheck disable=SC2154 # The caller sets $d.
set -e
umask 022
shift
mkdir -p -- "$d"
rm -f -- "$d"/*.paused
for service; do
  : >"$d/$service.paused"
done
echo "$d"
