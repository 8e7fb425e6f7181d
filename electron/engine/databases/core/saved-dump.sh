#!/bin/sh
# Arguments: an operation, the name of the staging database, then a client command.
set -e
operation=$1
parent=${TMPDIR:-/var/tmp}
[ -w "$parent" ] || parent=/tmp
folder=$parent/blackstart-dump-$2
shift 2
case $operation in
  save)
    rm -rf "$folder"
    mkdir -m 700 "$folder"
    # A client can exit before the end of its input. The file only gets its name if every byte was written.
    { tee "$folder/part" && mv "$folder/part" "$folder/dump"; } | { "$@" && cat >/dev/null; }
    ;;
  check)
    [ ! -f "$folder/dump" ] || exit 0
    echo "The dump could not be saved in $parent. Free up space there, or set TMPDIR." >&2
    exit 1
    ;;
  load) exec "$@" <"$folder/dump" ;;
  remove)
    rm -rf "$folder"
    exec "$@"
    ;;
esac
