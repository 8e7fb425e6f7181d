#!/bin/sh
# Lists the files and folders that an earlier attempt has left in the folder $1. Everything else is removed, because a
# later write could follow a link. No path contains the two slashes that end each record.
set -e
cd -- "$1"
find . -type d ! -perm -700 -exec chmod u+rwx {} \;
find . ! -type d ! -type f -exec rm -f {} +
find . -mindepth 1 -exec stat -c '%f %u %g %s %Y %n//' {} +
