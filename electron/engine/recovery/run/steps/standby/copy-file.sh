#!/bin/sh
# Puts a standby's database file in place. Arguments: the item, the path, and the suffixes of its companions.
set -e
item=$1 file=$2
shift 2
mkdir -p -- "$(dirname -- "$file")"
cp -aT -- "$item" "$file.blackstart-new"
for suffix; do
  rm -f -- "$file$suffix"
done
mv -T -- "$file.blackstart-new" "$file"
