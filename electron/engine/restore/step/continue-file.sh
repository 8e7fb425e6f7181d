#!/bin/sh
# Writes stdin into a partial file. Arguments: the staging folder, the file's path in it as a printf format, the number
# of 64 KiB blocks to keep, and whether the file has attributes. The empty file "template" has those, and its time.
set -e
cd -- "$1"
# shellcheck disable=SC2059
file=$(printf "./$2/")
file=${file%/}
chmod u+rw "$file"
# The earlier attempt's tar may still write its last bytes, so appending would be wrong.
messages=$(dd of="$file" bs=65536 seek="$3" conv=notrunc 2>&1) || {
  printf '%s\n' "$messages" >&2
  exit 1
}
if [ "$4" = true ]; then
  cp --attributes-only --preserve=mode,xattr template "$file" 2>/dev/null || touch lost
fi
touch -r template "$file"
