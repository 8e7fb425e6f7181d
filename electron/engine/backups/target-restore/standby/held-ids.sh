#!/bin/sh
# A standby's files have the ids of the sandbox that restored them. These functions take an item to those of a failover.
# Each can be repeated after an interruption. They read the program TRANSLATE_IDS.

# Arguments: the item, the ranges, and optionally the maps for users and groups.
shift_ids() {
  perl -e "$TRANSLATE_IDS" -- "$(uname -m)" "$1" "${3-}" "${4-}" "$2"
}

ranges_out_of_sandbox() {
  awk '{ print $2, $1, $3 }' "${1%/*}/id-map"
}

# Gives an item the ids that its backup has. That is impossible once it has the host's.
give_backup_ids() {
  [ ! -e "$1.final" ] || return
  : > "$1.mixed"
  shift_ids "$1" "$(ranges_out_of_sandbox "$1")"
}

# Arguments: the item, and the maps. A backup's ids overlap with the host's, so such an item first returns to the sandbox's.
give_host_ids() {
  if [ -e "$1.mixed" ] && [ ! -e "$1.final" ]; then
    shift_ids "$1" "$(cat "${1%/*}/id-map")" || return
  fi
  : > "$1.final"
  shift_ids "$1" "$(ranges_out_of_sandbox "$1")" "$2" "$3"
}
