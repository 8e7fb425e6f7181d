#!/bin/sh
# Removes the data of a standby's state, and keeps its records. Argument: its folder.
# A step that has used its item then has nothing to do if it is repeated.
set -e
cd "$1" 2> /dev/null || exit 0
for marker in *.used; do
  [ ! -e "$marker" ] || mv "$marker" "${marker%.used}.placed"
done
# A folder that is only partly removed must not be taken for an item.
mkdir -p released
find . -mindepth 1 -maxdepth 1 ! -name released ! -name id-map ! -name '*.*' -exec mv -t released {} +
rm -rf released ./*.work
