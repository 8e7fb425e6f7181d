#!/bin/sh
# Deletes the folder $0 of a host that has stopped, and its cgroup.
group=$(cat "$0/cgroup")
[ ! -d "$group" ] || find "$group" -depth -type d -delete
# Each deletion waits for the disk, so several at once are faster.
find "$0/disk" -xdev -type f -print0 2> /dev/null | xargs -0 -P 8 -n 500 rm -f -- 2> /dev/null
if ! rm -rf --one-file-system -- "$0/disk"; then
  chmod -R u+rwX -- "$0/disk"
  rm -rf --one-file-system -- "$0/disk" || exit
fi
rm -rf -- "$0"
