#!/bin/sh
# Defines the functions that prepare a staging folder for the swap.

# On a rebuilt host, the application's UID may differ from the one in the backup. Arguments: the folder, the staging
# folder, the source of the owners, the backup's main owner, the target's owner, and the folder's UID:GID in production.
# The last two may be empty.
give_owners() {
  case $3 in
    place) [ -z "$5" ] || find "$2" -user "$4" -exec chown -h -- "$5" {} + ;;
    present) [ "$(id -u)" != 0 ] || chown -hR "$(stat -c %u:%g "$1/.")" "$2" ;;
    backup) [ -z "$6" ] || adopt_files "$1" "$2" "$4" "$6" ;;
  esac
}

# Corrects the owners without a baseline. Arguments: the folder, the staging folder, the main owner, and the UID:GID.
adopt_files() {
  [ "$(id -u)" = 0 ] || return 0
  # The rebuild has created the folder with that owner, unless the ids have another meaning here, as in rootless Podman.
  [ "$(stat -c %u:%g "$1/.")" = "$4" ] || return 0
  # A copy through another account has one owner for everything. Several owners are production's own.
  if [ "${4%:*}" != "$3" ] && [ -z "$(find "$2" ! -user "$3" | head -n 1)" ]; then
    chown -hR "$4" "$2"
    echo "All files in the backup belong to $3. They were assigned to $4, who owns the folder in production." >&2
  fi
  chown "$4" "$2"
}

count_files() {
  find "$1" -type f -print0 | tr -dc '\000' | wc -c
}
