#!/bin/sh
# Prints `NAME: LISTING` for each item of a standby that a restore can build on. It follows held-ids.sh, and the
# definition of `digests`.
# Arguments: the folder of the items, whether this is a refresh, and their names.
held=$1 is_refresh=$2
shift 2
# A sandbox with other ids does not own the files.
[ "$is_refresh" != true ] || [ "$(cat "$held/id-map" 2> /dev/null)" = "$(cat /proc/self/uid_map)" ] || exit 0
for item; do
  [ -d "$held/$item" ] || continue
  [ -f "$held/$item.listing" ] || continue
  if [ "$is_refresh" != true ]; then
    give_backup_ids "$held/$item" || continue
  elif ! digests check "$held/$item" $(($(date +%s) / 86400)); then
    echo 'Damaged: true'
    continue
  fi
  printf '%s: ' "$item"
  base64 -w 0 "$held/$item.listing"
  echo
done
