#!/bin/sh
# Moves the contents rather than the folder, which may be a mount point or be mounted into a container. Arguments: the
# folder, the staging folder, the folder for the previous files, the form of the restore, the folder's mode or nothing,
# and whether the files have attributes. It follows the definition of tar_with_attributes.
set -e
folder=$1 staging=$2 kept=$3 form=$4 mode=$5 has_attributes=$6

# The staging folder's own attributes and ACLs do not move with its content.
copy_attributes() {
  set -- --numeric-owner --no-recursion -C "$staging" .
  tar_with_attributes -cvvvf /dev/null "$@" 2>/dev/null | grep -q '^  x: ' || return 0
  tar_with_attributes -cf - "$@" | tar_with_attributes -xpf - --numeric-owner -C "$folder" ||
    echo "Warning: the extended attributes and ACLs of $folder itself were not restored." >&2
}

copy_owner() {
  if [ "$(id -u)" = 0 ]; then
    chown "$(stat -c %u:%g "$staging")" "$folder/."
  elif [ ! -O "$folder" ]; then
    return 0
  fi
  [ -z "$mode" ] || chmod "$mode" "$folder/."
}

if [ "$form:$has_attributes" = folder:true ]; then copy_attributes; fi
# Individual files only decide the owner and mode of a folder that was missing or empty.
if [ "$form" = folder ] || [ -z "$(ls -A "$folder/.")" ]; then copy_owner; fi

modified=$(stat -c %Y "$staging")
mkdir -m 700 "$kept"
# shellcheck disable=SC2016 # The inner shell expands them.
move='mv -- "$@" "$0"'
if [ "$form" = folder ]; then
  find "$folder/." -mindepth 1 -maxdepth 1 ! -name lost+found ! -name '.blackstart-*' -exec sh -c "$move" "$kept" {} +
else
  # shellcheck disable=SC2016 # The inner shell expands them.
  move_namesakes='d=$1; shift; for f; do f=$d/${f##*/}; if [ -e "$f" ] || [ -L "$f" ]; then mv -- "$f" "$0" || exit; fi; done'
  find "$staging" -mindepth 1 -maxdepth 1 -exec sh -c "$move_namesakes" "$kept" "$folder" {} +
fi
find "$staging" -mindepth 1 -maxdepth 1 -exec sh -c "$move" "$folder/." {} +

# Moved files keep the SELinux label of the staging folder. A folder with a label of its own is left alone.
if PATH=$PATH:/usr/sbin && selinuxenabled 2>/dev/null && [ -z "$(restorecon -nv "$folder/.")" ]; then
  restorecon -R "$folder/." || :
fi
rmdir "$staging"
if rmdir "$kept" 2>/dev/null; then echo 'Kept: nothing'; else echo "Kept: $kept"; fi
# Only the owner can set the time.
[ "$form" != folder ] || touch -m -d "@$modified" "$folder/." 2>/dev/null || :
