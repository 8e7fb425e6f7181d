#!/bin/bash
# build-layer.sh LOWERDIR SOURCE [PARENT...]: writes ./layer.tar and its digest.
# SOURCE/build.sh runs inside the Debian root LOWERDIR, with the layer as its working folder and SOURCE as $source.
# What it prints goes to ./env, as variables for the image.
set -euo pipefail

# The base layer links /bin and /lib into /usr. A folder of that name in a later layer would replace the link.
libraries() {
  { ldd "$@" 2>/dev/null || true; } | awk '/^\t/ { for (i = 1; i <= NF; i++) if ($i ~ /^\//) print $i }' |
    sed 's|^/lib|/usr/lib|' | sort -u | while read -r file; do install -D "$file" ".$file"; done
}
# Copies files and folders with their owners, and the shared libraries that they need.
take() {
  tar -C / -c "${@#/}" | tar -x
  libraries $(find "$@" -type f \( -perm -u+x -o -name '*.so' \))
}
# Adds an account and its group to those of the base layer.
account() {
  mkdir -p etc
  printf '%s\n' root:x:0:0::/root:/bin/sh nobody:x:65534:65534::/:/bin/false "$1:x:$2:$2::$3:/bin/sh" >etc/passwd
  printf '%s\n' root:x:0: nogroup:x:65534: "$1:x:$2:" >etc/group
}
export -f libraries take account

lower=$1 source=$2; shift 2
mkdir files root
mount -t overlay overlay -o "lowerdir=$lower" root
mount --rbind /dev root/dev; mount -t tmpfs tmp root/tmp; mount --bind files root/mnt; mount --bind "$source" root/media
umask 022
LC_ALL=C source=/media chroot root bash -euo pipefail -c 'cd /mnt; . /media/build.sh' >env
for parent; do
  (cd files; find . -type f -name '*.so*') | while read -r file; do
    if cmp -s "files/$file" "$parent/files/$file"; then rm "files/$file"; fi
  done
done
ls -A files | tar -C files --sort=name --numeric-owner -cf layer.tar -T -
sha256sum layer.tar | cut -c1-64 >digest
