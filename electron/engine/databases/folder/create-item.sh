#!/bin/sh
# Creates the folder of a standby that a refresh restores into. Arguments: the folder that it stands for, and its path.
set -e
umask 022
mkdir -p -- "$1"
folder=$(realpath -- "$1")
cd /
# An earlier attempt has left its layer.
[ "$(findmnt -no SOURCE --mountpoint "$folder" | tail -n 1)" != standby ] || umount -l "$folder"
rm -rf "$2" "$2.listing"
mkdir "$2"
chown --reference="$folder" "$2"
chmod --reference="$folder" "$2"
