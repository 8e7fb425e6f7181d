#!/bin/sh
# Prints the boot, then what must run again after a reboot, one item a line. It changes nothing.
# A container shares the kernel's boot ID, so the start time of its first process is added.
echo "$(cat /proc/sys/kernel/random/boot_id) $(sed 's/.*) //' /proc/1/stat | cut -d ' ' -f 20)"

for engine in docker podman; do
  $engine ps --filter status=running --format 'container {{.Names}}' 2>/dev/null || true
done

# Static and triggered units only run on demand.
systemctl list-units --type=service --state=running --no-legend --plain 2>/dev/null | while read -r unit _; do
  case $(systemctl is-enabled "$unit" 2>/dev/null) in
    enabled | disabled | generated)
      [ -n "$(systemctl show --value --property=TriggeredBy "$unit")" ] || echo "service $unit"
      ;;
  esac
done

# Higher ports are assigned at random.
grep -hs ' 0A ' /proc/net/tcp /proc/net/tcp6 | while read -r _ address _; do
  port=$((0x${address#*:}))
  [ "$port" -ge 32768 ] || echo "port $port"
done
