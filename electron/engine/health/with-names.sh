#!/bin/sh
# `with-names ACCESS RESOLV_CONF HOSTS COMMAND...` runs a command with its own DNS settings. It must be root in a mount
# namespace of its own. An empty RESOLV_CONF keeps the machine's. If ACCESS is `read-only`, the command can only write to
# /tmp and /run, and cannot connect to the machine's sockets.
set -e
access=$1
resolver=${2:-$(cat /etc/resolv.conf)}
hosts=$3
shift 3
services=$(grep -sv '^hosts:' /etc/nsswitch.conf || true)
sockets=$(sed -n 's|^[^/]* /|/|p' /proc/$PPID/net/unix | sort -u)
cd /

# The caches of nscd, systemd-resolved and Samba are in /run, and may have the old addresses.
mount -n -t tmpfs client /tmp
mkdir /tmp/.run /tmp/.etc
for kept in media current-system; do
  [ -d /run/$kept ] || continue
  mkdir /tmp/.run/$kept
  mount -n --rbind /run/$kept /tmp/.run/$kept
done
mount -n --rbind /tmp/.run /run

# `replace NAME TEXT` covers a file in /etc, which may be a link into /run.
replace() {
  target=$(realpath -m "/etc/$1")
  case $target in
    /run/*)
      mkdir -p "${target%/*}"
      : >"$target"
      ;;
  esac
  printf '%s\n' "$2" >"/tmp/.etc/$1"
  mount -n --bind "/tmp/.etc/$1" "$target"
}
replace resolv.conf "$resolver"
replace hosts "$hosts"
[ ! -e /etc/nsswitch.conf ] || replace nsswitch.conf "$services
hosts: files dns"

if [ "$access" = read-only ]; then
  printf '%s\n' "$sockets" | while read -r path; do
    [ ! -S "$path" ] || mount -n --bind /dev/null "$path"
  done
  mount -n -o remount,bind,ro /
  findmnt -lno TARGET | grep -Ev '^/(tmp|run|dev|proc|sys)?(/|$)' | while read -r point; do
    # Another user's mount cannot be changed, but neither can it be written.
    mount -n -o remount,bind,ro "$point" 2>/dev/null || true
  done
fi
export TMPDIR=/tmp
exec "$@"
