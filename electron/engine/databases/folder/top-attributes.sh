#!/bin/sh
# Copies the staging folder's own attributes and ACLs, which do not move with its content. Arguments: the folder, the
# staging folder, and the form of the restore.
folder=$1 staging=$2
[ "$3" = folder ] || exit 0
set -- --numeric-owner --xattrs '--xattrs-include=user.*' '--xattrs-include=system.posix_acl_*'
tar -cvvvf /dev/null "$@" --no-recursion -C "$staging" . 2>/dev/null | grep -q '^  x: ' || exit 0
tar -cf - "$@" --no-recursion -C "$staging" . | tar -xpf - "$@" -C "$folder" ||
  echo "Warning: the extended attributes and ACLs of $folder itself were not restored." >&2
