#!/bin/sh
# Starts the units, and prints the last log lines of those that fail.
systemctl reset-failed -- "$@" 2>/dev/null || true
if systemctl start -- "$@"; then exit 0; fi
# A unit may need another one that it does not name, as a proxy needs the DNS server. At boot, its restart hides that.
sleep 2
is_started=true
for unit; do
  state=$(systemctl show --value -p ActiveState -- "$unit")
  ran_at=$(systemctl show --value -p InactiveExitTimestampMonotonic -- "$unit")
  # A unit that has done its work must not do it again.
  if [ "$state" = inactive ] && [ "$ran_at" != 0 ]; then continue; fi
  systemctl reset-failed -- "$unit" 2>/dev/null || true
  systemctl start -- "$unit" || is_started=false
done
if "$is_started"; then exit 0; fi
for unit; do
  systemctl is-active --quiet -- "$unit" || journalctl --quiet --lines=4 --output=cat --unit="$unit"
done >&2
exit 1
