#!/bin/sh
# Precedes the other scripts. Arguments: the step's staging folder, and the name of the work folder. An obstacle is
# reported with exit status 0, so that any other status means that the target or the link has failed.
staging=$1 name=$2
shift 2
export LC_ALL=C
umask 022

unable() {
  echo "Unable: $*"
  exit 0
}

remove() {
  rm -rf -- "$@" 2> /dev/null || { chmod -R u+rwX -- "$@" 2> /dev/null; rm -rf -- "$@"; }
}

# A sandbox mounts each folder by itself, but also has them all on one mount below BLACKSTART_FOLDERS.
mount_of() {
  existing=$1
  until [ -e "$existing" ]; do
    existing=$(dirname -- "$existing")
  done
  # shellcheck disable=SC3013 # dash, bash and BusyBox all have -ef.
  [ ! "$existing" -ef "${BLACKSTART_FOLDERS-}$existing" ] || existing=${BLACKSTART_FOLDERS-}$existing
  stat -c %m -- "$existing/." 2> /dev/null
}

# The folders of one file system are restored together at its top, from where each step moves its own.
mount=$(mount_of "$staging")
shared=${mount%/}/.blackstart-restore_$name
work=$staging-restore
[ ! -d "$shared" ] || [ -L "$shared" ] || [ ! -O "$shared" ] || work=$shared

lock() {
  exec 9< "$work"
  until flock -w 1 9; do
    read -r pid 2> /dev/null < "$work/pid" && sed -n 's/^wchar:/Bytes:/p' "/proc/$pid/io" 2> /dev/null
  done
}
