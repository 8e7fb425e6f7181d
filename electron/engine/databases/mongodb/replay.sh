#!/bin/sh
# Arguments: the mongorestore command. The oplog entries arrive on stdin, and most dumps have none.
set -e
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM
cat > "$folder/oplog.bson"
[ ! -s "$folder/oplog.bson" ] || "$@" --oplogReplay --dir="$folder"
