#!/bin/sh
# Copies a database that the folder's backup lacks into the staging folder, so that it stays in place if its own restore
# fails. Arguments: the folder, the staging folder, the database's path in them, and the suffixes of its companions.
set -e
old=$1/$3 new=$2/$3
staging=$(readlink -f -- "$2")
shift 3
[ -f "$old" ] || exit 0
# The backup can have the same link to another disk as the folder has.
[ "$(readlink -f -- "$new")" != "$(readlink -f -- "$old")" ] || exit 0

# Any other link from the backup could direct this copy, and the database's own restore, to any path on the host.
parent=${new%/*}
until [ -e "$parent" ] || [ -L "$parent" ]; do
  parent=${parent%/*}
done
case $(readlink -f -- "$parent")/ in
  "$staging"/*) ;;
  *)
    echo "In the backup, the folder of $old is a symbolic link that leads out of it. Select another restore point." >&2
    exit 1
    ;;
esac

[ ! -e "$new" ] || exit 0
if [ ! -d "${new%/*}" ]; then
  (umask 022 && mkdir -p -- "${new%/*}")
  chmod "$(stat -c %a "${old%/*}")" "${new%/*}"
  [ "$(id -u)" != 0 ] || chown "$(stat -c %u:%g "${old%/*}")" "${new%/*}"
fi
for suffix in '' "$@"; do
  rm -f -- "$new$suffix"
  [ ! -e "$old$suffix" ] || cp -p -- "$old$suffix" "$new$suffix"
done
