#!/bin/sh
# Creates the folder of a standby. Arguments: that folder, and the server system that it belongs to.
set -e
refuse() {
  echo "$*" >&2
  exit 1
}

[ "$(id -u)" = 0 ] || refuse 'A standby needs a login as root, or with sudo.'
[ ! -e "$1/taken-over" ] || refuse 'It has taken over from a server.'
owner=$(cat "$1/owner" 2> /dev/null || echo "$2")
[ "$owner" = "$2" ] || refuse "It is already the standby of $owner."
install -d -m 700 "$1" "$1/data"
[ -s "$1/owner" ] || echo "$2" > "$1/owner"
sync -f "$1"
