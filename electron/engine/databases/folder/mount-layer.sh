#!/bin/sh
# Shows a folder of a standby at production's path, under a layer that takes all changes. Arguments: that path, the
# folder, and the form of the restore. It follows the definition of tar_with_attributes.
set -e
folder=$(realpath -- "$1") item=$2
cd "$folder"
# Individual files join what the folder has.
lower=$item
[ "$3" = folder ] || lower=$item:.

mount_layer_in() {
  layer=$(mktemp -d "$1/.blackstart-layer_XXXXXX")
  mkdir "$layer/upper" "$layer/work"
  # The mount has the owner, mode and attributes of its top layer.
  tar_with_attributes -cf - --numeric-owner --no-recursion -C "$item" . |
    tar_with_attributes -xpf - --numeric-owner -C "$layer/upper"
  mount -t overlay -o "userxattr,lowerdir=$lower,upperdir=$layer/upper,workdir=$layer/work" standby "$folder"
}

# Some file systems cannot hold a layer, such as the root of a container.
mount_layer_in "${BLACKSTART_FOLDERS%/*}" 2> /dev/null || mount_layer_in /run
