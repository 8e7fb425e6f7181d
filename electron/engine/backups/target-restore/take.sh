#!/bin/sh
# Moves a restored folder into the step's staging folder, and prints its compressed listing.
# Arguments: the id of the folder, its path in the backup, where the top of the backup goes, the program that lists
# it, and that program's arguments.
id=$1 path=$2 top=$3 lister=$4
shift 4
lock > /dev/null
rm -f "${work:?}/ready/$id"
place=$top${path:+/$path}
remove "$top"
mkdir -p -- "${place%/*}" && mv -T -- "$work/tree${path:+/$path}" "$place"
[ -n "$(ls -A "$work/ready")" ] || remove "$work"
{ cd -- "$top" && perl -e "$lister" -- "$(uname -m)" "$@"; } | gzip -1
