#!/bin/sh
# Copies the staging folder's own attributes and ACLs, which do not move with its content. Arguments: the folder, the
# staging folder, and the form of the restore. It follows the definition of tar_with_attributes.
folder=$1 staging=$2
[ "$3" = folder ] || exit 0
set -- --numeric-owner --no-recursion -C "$staging" .
tar_with_attributes -cvvvf /dev/null "$@" 2>/dev/null | grep -q '^  x: ' || exit 0
tar_with_attributes -cf - "$@" | tar_with_attributes -xpf - --numeric-owner -C "$folder" ||
  echo "Warning: the extended attributes and ACLs of $folder itself were not restored." >&2
