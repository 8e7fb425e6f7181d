#!/bin/sh
# Deletes the folder $0 of a host that has stopped, and its cgroup.
group=$(cat "$0/cgroup")
[ ! -d "$group" ] || find "$group" -depth -type d -delete
if ! rm -rf --one-file-system -- "$0/disk"; then
  chmod -R u+rwX -- "$0/disk"
  rm -rf --one-file-system -- "$0/disk" || exit
fi
rm -rf -- "$0"
