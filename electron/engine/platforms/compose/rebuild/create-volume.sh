#!/bin/sh
# Creates a volume unless it exists. Arguments: NAME LABEL_OPTIONS BOUND_FOLDER UID:GID MODE
# shellcheck disable=SC2086,SC2154 # The options are a list, and the caller sets $engine.
if "$engine" volume inspect -- "$1" >/dev/null 2>&1; then exit 0; fi
"$engine" volume create $2 ${3:+--opt=type=none --opt=o=bind "--opt=device=$3"} -- "$1"
[ -n "$4" ] || exit 0
[ "$(id -u)" = 0 ] || exit 0
folder=$("$engine" volume inspect --format '{{.Mountpoint}}' -- "$1")
chown -- "$4" "$folder"
chmod -- "$5" "$folder"
