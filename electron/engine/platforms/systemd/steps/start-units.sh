#!/bin/sh
# Starts the units, and prints the last log lines of those that fail.
systemctl reset-failed -- "$@" 2>/dev/null || true
if systemctl start -- "$@"; then exit 0; fi
for unit; do
  systemctl is-active --quiet -- "$unit" || journalctl --quiet --lines=4 --output=cat --unit="$unit"
done >&2
exit 1
