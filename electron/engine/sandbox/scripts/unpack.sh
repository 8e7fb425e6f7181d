#!/bin/sh
# Makes the package layers on stdin the root of a host, and lets its first process continue. It reads DATA_DISK, ON_DISK,
# SANDBOX_ADDRESS, LOCAL_RESOLVER and the script ADAPT_SETTINGS. $1 is `memory` if no settings may reach the disk.
# It follows new-root.sh.
#
# The layers are untrusted, so this runs inside the host, where the machine's programs are read-only.
set -e
mount --make-rprivate /
mount -t tmpfs -o mode=755 root /mnt
cd /mnt
mkdir usr "$DATA_DISK/usr"
mount --bind "$DATA_DISK/usr" usr
# The rebuild installs these packages again, with their owners.
tar -x -i -f - --no-same-owner --warning=no-timestamp --anchored --exclude=./var/lib/dpkg

# `link TARGET PATH` creates what an installer or a maintainer script would have.
link() {
  [ -e "$2" ] || [ -h "$2" ] || ln -s "$1" "$2"
}

mkdir -p etc/systemd/system home mnt opt root srv var/cache var/log var/spool
for name in bin sbin lib lib32 lib64 libx32; do
  [ ! -d usr/$name ] || link usr/$name $name
done
for name in mawk gawk; do
  [ ! -e usr/bin/$name ] || link $name usr/bin/awk
done
link dash bin/sh
link ../usr/lib/os-release etc/os-release
link /run var/run
link /run/lock var/lock

for file in passwd group; do
  sed 's/:[^:]*/:x/' usr/share/base-passwd/$file.master >etc/$file
done
# As on a provider's image, the login has the first personal id. The merge lets it in.
echo 'rehearsal:x:1000:1000::/home/rehearsal:/bin/sh' >>etc/passwd
echo 'rehearsal:x:1000:' >>etc/group
sed 's/:.*/:*:20000::::::/' etc/passwd >etc/shadow
sed 's/:.*/:*::/' etc/group >etc/gshadow
chmod 600 etc/shadow etc/gshadow

for name in alternatives info triggers updates; do
  mkdir -p var/lib/dpkg/$name
done
echo 1 >var/lib/dpkg/info/format
touch var/lib/dpkg/status var/lib/dpkg/diversions

# build.sh has written these for the host.
cp -P /etc/hosts /etc/hostname /etc/machine-id /etc/mtab etc/
printf 'nameserver %s\n' "$LOCAL_RESOLVER" "$SANDBOX_ADDRESS" >etc/resolv.conf
printf '%s\n' "storage=$1" "$ADAPT_SETTINGS" >/run/blackstart-sandbox

add_interface eth0

if [ "$1" = memory ]; then
  if ! mount -t overlay -o lowerdir=usr:srv trial mnt; then
    echo 'needs Linux 5.11 or later with the kernel module overlay on HERE, or a sandbox server.'
    exit 1
  fi
  umount mnt
fi

# shellcheck disable=SC2086 # It is a list of folders.
switch_root $ON_DISK
echo >/run/unpacked
