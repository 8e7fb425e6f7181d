#!/bin/bash
# Mounts the layers $2 below the folder $1, prints its own pid outside the new namespaces, and lives until stdin closes.
# The optional folder $3 is shared with the root, under the same path.
set -e
read -r pid _ </proc/self/stat
mount -t tmpfs tmpfs "$1"
cd "$1"
mkdir upper work root
mount -t overlay overlay -o "lowerdir=$2,upperdir=upper,workdir=work" root
mount --rbind /dev root/dev
mount -t tmpfs tmpfs root/dev/shm
mount -t proc proc root/proc
chmod 755 root
chmod 1777 root/tmp
[ -z "$3" ] || mount --bind --mkdir "$3" "root$3"
ip link set lo up
exec chroot root bash -c "echo $pid; cat; exit"
