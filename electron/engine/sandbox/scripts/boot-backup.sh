#!/bin/sh
# Boots the root that enter-backup.sh has prepared. A unit may wait for the network forever, so this gives up on it.
echo >/run/unpacked
for _ in $(seq 600); do
  state=$(systemctl is-system-running 2>&1)
  case $state in running | degraded) exit 0 ;; esac
  sleep 0.3
done
[ "$state" != starting ] || exit 0
echo "systemd did not start: $state" >&2
exit 1
