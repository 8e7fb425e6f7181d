#!/bin/sh
# Copies a database that the folder's backup lacks into the staging folder, so that it stays in place if its own restore
# fails. Arguments: the folder, the staging folder, the database's path in them, and the suffixes of its companions.
set -e
old=$1/$3 new=$2/$3
shift 3
[ -f "$old" ] && [ ! -e "$new" ] || exit 0
if [ ! -d "${new%/*}" ]; then
  (umask 022 && mkdir -p -- "${new%/*}")
  chmod "$(stat -c %a "${old%/*}")" "${new%/*}"
  [ "$(id -u)" != 0 ] || chown "$(stat -c %u:%g "${old%/*}")" "${new%/*}"
fi
for suffix in '' "$@"; do
  rm -f -- "$new$suffix"
  [ ! -e "$old$suffix" ] || cp -p -- "$old$suffix" "$new$suffix"
done
