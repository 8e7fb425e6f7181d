#!/bin/sh
# Defines `own UID:GID MODE PATH...`. The mode may be a dash. A sandbox sets BLACKSTART_FOLDERS.
user=$(id -u)

# `mapped uid|gid ID` prints the id, or that of nobody if this user namespace lacks it.
mapped() {
  awk -v id="$2" '$1 <= id && id < $1 + $3 { found = 1 } END { print found ? id : 65534 }' "/proc/self/$1_map"
}

# A rehearsal continues without the owner, and its comparison names the sandbox's limit.
own_without_id() {
  available=$(mapped uid "${ids%:*}"):$(mapped gid "${ids#*:}")
  [ "$available" != "$ids" ] || return 1
  if [ -z "${BLACKSTART_FOLDERS-}" ]; then
    echo "The target's user namespace lacks the owner $ids. Widen its id map, or use a virtual machine." >&2
    return 1
  fi
  chown -h "$available" "$@"
}

own() {
  ids=$1 mode=$2
  shift 2
  [ "$user" != 0 ] || chown -h "$ids" "$@" || own_without_id "$@"
  [ "$mode" = - ] || chmod "$mode" "$@"
}
