#!/bin/sh
# Arguments: the form of the dump on stdin, then the mongorestore command. A folder arrives as a tar archive.
set -e
form=$1
shift
[ "$form" = folder ] || exec "$@" --archive
folder=$(mktemp -d)
trap 'chmod -R u+w "$folder"; rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM
tar -x -f - -C "$folder"
[ -z "$(find "$folder" -name '*.bson.gz')" ] || set -- "$@" --gzip
"$@" --dir="$folder"
