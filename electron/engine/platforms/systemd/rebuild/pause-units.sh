#!/bin/sh
# Stops the units, and adds a drop-in that keeps anything from starting them.
# shellcheck disable=SC2154 # The caller sets $drop_in.
umask 022
for unit; do
  folder=/etc/systemd/system/$unit.d
  mkdir -p "$folder"
  printf '[Unit]\nConditionPathExists=!%s\n' "/etc/systemd/system/%n.d/$drop_in" >"$folder/$drop_in"
done
systemctl daemon-reload
for unit; do
  # systemctl exits with 5 for a unit that does not exist.
  systemctl stop -- "$unit" 2>/dev/null || [ $? = 5 ]
  [ "$(systemctl is-enabled -- "$unit" 2>&1)" != enabled ] || systemctl disable -- "$unit"
done
