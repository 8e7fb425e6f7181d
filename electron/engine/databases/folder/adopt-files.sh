#!/bin/sh
# Corrects the owners without a baseline. Arguments: the folder, the staging folder, the backup's main owner, and the
# folder's UID:GID in production, which may be empty.
set -e
[ "$(id -u)" = 0 ] || exit 0
# The rebuild has created the folder with that owner, unless the ids have another meaning here, as in rootless Podman.
[ "$(stat -c %u:%g "$1/.")" = "$4" ] || exit 0
# A copy through another account has one owner for everything. Several owners are production's own.
if [ "${4%:*}" != "$3" ] && [ -z "$(find "$2" ! -user "$3" | head -n 1)" ]; then
  chown -hR "$4" "$2"
  echo "All files in the backup belong to $3. They were assigned to $4, who owns the folder in production." >&2
fi
chown "$4" "$2"
