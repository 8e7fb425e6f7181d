#!/bin/sh
# Leaves only the state that counts in a system's folder, and creates the next one. Argument: that folder.
set -e
umount "$1" 2> /dev/null || mkdir -p "$1"
cd "$1"
find . -mindepth 1 -maxdepth 1 ! -name current ! -name "$(readlink current || echo current)" -exec rm -rf {} +
mkdir next
cat /proc/self/uid_map > next/id-map
