#!/bin/sh
# Makes a restored backup the root of a host. Arguments: FOLDER HOST_NAME INTERFACE ADDRESSES UNITS_TO_MASK
# The input is Docker's configuration. It follows mask-units.sh and new-root.sh, and reads the script INSTALL_ENGINE.
#
# The host is read in place of production, so everything that only a sandbox needs is in /run.
set -e

mkdir -p /run/blackstart-engine/root/usr/local/sbin
cd /run/blackstart-engine
cat >daemon.json
echo Docker >engine
sh -c "$INSTALL_ENGINE"
programs=$PWD/root/usr/local/sbin
override docker.service ExecStart= "ExecStart=$programs/start-docker --config-file $PWD/daemon.json" \
  "Environment=PATH=$programs:$PATH CONTAINERD_ROOT=/var/lib/containerd" KillMode=mixed
idle containerd.service
without_priorities

# No job may change the data before it is measured.
idle cron.service
idle atd.service
for unit in timers.target anacron.service $5; do
  ln -sf /dev/null "/run/systemd/system/$unit"
done
mkdir /run/systemd/system-generators
for generator in fstab cryptsetup; do
  ln -s /dev/null "/run/systemd/system-generators/systemd-$generator-generator"
done

echo "$2" >/proc/sys/kernel/hostname || hostname "$2"
add_interface "$3"
for address in $4; do
  ip address add "$address" dev "$3" || ip address add "$address" dev lo
done

mount --make-rprivate /
mount --bind "$1" /mnt
cd /mnt
chmod 755 .
mkdir -p mnt
for name in bin sbin lib lib64; do
  [ -e $name ] || [ -h $name ] || [ ! -d usr/$name ] || ln -s usr/$name $name
done
switch_root

# Backups usually leave out these folders, which services expect.
install -d -m 1777 /tmp /var/tmp
[ -e /var/run ] || ln -sfn /run /var/run
cat /var/lib/dpkg/info/*.list | grep -E '^/var/(cache|log)(/[^.]*)?$' | sort -u | xargs -r -d '\n' mkdir -p || true
