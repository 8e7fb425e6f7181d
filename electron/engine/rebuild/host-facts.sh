#!/bin/sh
# Prints KEY VALUE lines about a rebuild's target, and changes nothing. A platform's inspection follows it.
export LC_ALL=C

# Prints the device, free KiB and mount point for a path that does not have to exist, and whether an earlier run has
# left data there. Arguments: LABEL PATH
disk() {
  existing=$2
  while [ ! -e "$existing" ] && [ -n "$existing" ]; do
    existing=$(dirname -- "$existing")
  done
  echo "disk $1 $(stat -L -c %d -- "$existing") $(df -Pk -- "$existing" | awk 'END { print $(NF - 2), $NF }')"
  for work in "$(stat -c %m -- "$existing/.")"/.blackstart-restore_* "$2".blackstart-new_* "$2"/.blackstart-new_*; do
    [ ! -d "$work" ] || echo "earlier-work $1"
  done
  # A standby's data is on that disk already.
  [ "$(stat -L -c %d /var/lib/blackstart-standby/data/*/current | head -n 1)" != "$(stat -L -c %d -- "$existing")" ] ||
    echo "earlier-work $1"
}

# BusyBox has no findmnt.
is_mounted() {
  findmnt --mountpoint "$1" >/dev/null || grep -qF " $1 " /proc/mounts
}

has_gpu() {
  [ -e /dev/nvidiactl ] || [ -e /dev/kfd ] || [ -e /dev/dri/renderD128 ]
}

# Opens a TCP connection, and sends nothing. Arguments: HOST PORT
reaches() {
  if command -v bash; then
    # shellcheck disable=SC2016 # The inner shell expands them.
    timeout 5 bash -c ': <>"/dev/tcp/$0/$1"' "$1" "$2"
  else
    nc -z -w 5 "$1" "$2"
  fi
}

# Prints nothing if the test needs a program that the target lacks. Arguments: INDEX TEST...
provision() {
  index=$1
  shift
  "$@" >/dev/null
  case $? in
    0) echo "provision-$index yes" ;;
    127) ;;
    *) echo "provision-$index no" ;;
  esac
}

require() {
  for program; do
    command -v "$program" >/dev/null || echo "missing $program"
  done
}

echo "machine $(uname -m)"
echo "name $(uname -n)"
echo "uid ${BLACKSTART_LOGIN_UID:-$(id -u)}"
echo "time $(date +%s)"
echo "connection $SSH_CONNECTION"
cat /etc/ssh/ssh_host_ed25519_key.pub /etc/ssh/ssh_host_ecdsa_key.pub /etc/ssh/ssh_host_rsa_key.pub |
  awk '{ print "host-key", $1, $2 }'
require curl tar xargs find
ip -o address show | awk '{ print "ip", $4, $2 }' | grep . ||
  hostname -I | awk '{ for (i = 1; i <= NF; i++) print "ip", $i }'
cat /proc/net/tcp /proc/net/tcp6 | awk '$4 == "0A" { print "tcp", $2 }'
cat /proc/net/udp /proc/net/udp6 | awk '$4 == "07" { print "udp", $2 }'
