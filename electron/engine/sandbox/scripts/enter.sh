#!/bin/sh
# `enter [--file PATH]... -- COMMAND...` runs a command as the host's root, with a clean environment. Each file is first
# copied to the same path in the host's memory.
# With `enter --network COMMAND...`, the command only joins the network, and still sees this machine's files. With
# `enter --owner COMMAND...`, it only joins the user namespace. It reads FOLDERS_ROOT.

# A process id can be reused, and the command must never run anywhere else.
find_host() {
  read -r pid started <"${0%/*}/pid" 2>/dev/null || return
  read -r row 2>/dev/null </proc/"$pid"/stat || return
  set -f
  # shellcheck disable=SC2086 # Each field becomes an argument.
  set -- ${row##*) }
  set +f
  [ $# -gt 20 ] && [ "${20}" = "$started" ]
}

if ! find_host; then
  echo 'The sandbox host is not running.' >&2
  exit 255
fi
if [ "$1" = --owner ]; then
  shift
  exec nsenter -t "$pid" -U --preserve-credentials "$@"
fi
if [ "$1" = --network ]; then
  shift
  [ "$(id -u)" != 0 ] || exec nsenter -t "$pid" -n "$@"
  exec nsenter -t "$pid" -U -n --preserve-credentials "$@"
fi

enter="nsenter -t $pid -U -m -p -n -u -i -C"
[ -e "${0%/*}/subordinate" ] || enter="$enter --preserve-credentials"
enter="$enter env -i HOME=/root USER=root LOGNAME=root LANG=C.UTF-8 BLACKSTART_FOLDERS=$FOLDERS_ROOT"
enter="$enter PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
while [ "$1" = --file ]; do
  # shellcheck disable=SC2016,SC2094 # The shell in the host expands this, and writes to its own file system.
  $enter sh -c '
    umask 066
    mkdir -p "${0%/*}" &&
      cat >"$0.$$" &&
      chmod 644 "$0.$$" &&
      mv "$0.$$" "$0"' "$2" <"$2" || exit
  shift 2
done
shift
umask 022
# shellcheck disable=SC2086 # The variable contains a command and its arguments.
exec $enter "$@"
