#!/bin/sh
# `boot KIND` is the host's first process. It follows mask-units.sh, and reads SANDBOX_ADDRESS.
# It reports its process id and start time on descriptor 3, but only once the laptop's files are out of reach.
set -e
kind=$1
read -r row </proc/self/stat
pid=${row%% *}
set -f
# shellcheck disable=SC2086 # Each field becomes an argument.
set -- ${row##*) }
set +f
started=${20}

if [ $$ != 1 ] || [ "$(ip -o link show up | wc -l)" != 0 ]; then
  echo 'needs An isolated network namespace.'
  exit 1
fi
echo sandbox >/proc/sys/kernel/hostname || hostname sandbox || true
ip link set lo up
ip address add "$SANDBOX_ADDRESS/32" dev lo
echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start || true

mount --rbind /tmp /tmp
cd /tmp
mount -t proc proc proc
mount --rbind dev dev
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
mount -t tmpfs shm dev/shm
if [ "$kind" != command ]; then
  # If the machine's /sys is read-only, this one must be so from the start. Since util-linux 2.39, that is a second step.
  mount -t sysfs sysfs sys || LIBMOUNT_FORCE_MOUNT2=always mount -t sysfs -o ro sysfs sys
  mount -t cgroup2 cgroup2 sys/fs/cgroup
  mount --rbind run run
fi
pivot_root . mnt
cd /
umount -l /mnt
mount --make-rshared /
rm /run/boot
! runs server || mkfifo /run/unpacked
echo "$pid $started" >&3
exec 3>&- >/dev/null 2>&1

masks=/etc
if runs server; then
  # unpack.sh replaces the root meanwhile. Its /etc is left to production's settings.
  read -r _ </run/unpacked
  hash -r
  masks=/run
fi
if boots_systemd; then
  mask_units $masks sysinit sockets multi-user timers
  exec env -i container=blackstart /lib/systemd/systemd --system --unit=multi-user.target
fi
exec env -i /bin/sh -c 'while :; do sleep 86400 & wait; done'
