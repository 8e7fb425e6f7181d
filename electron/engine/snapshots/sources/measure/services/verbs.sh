#!/bin/sh
# The requests that measure a service from the host's /proc, so that its image needs no shell.
# The platform defines `print_log SERVICE`, and `find_processes SERVICE PID`, which sets $pid and $members.
# shellcheck disable=SC2154 # The platform and the read script's other parts set the variables.

# Prints when a process started, in clock ticks since boot.
start_ticks() {
  sed 's/.*) //' "/proc/$1/stat" | cut -d ' ' -f 20
}

# Prints each of the processes' paths below /proc that ends in $1.
member_paths() {
  for process in $members; do
    echo "/proc/$process/$1"
  done
}

# Prints the listening sockets and the outgoing connections. Without the line "owned", they are those of the whole network
# namespace, because only root sees which process has a socket open.
print_sockets() {
  {
    if readlink "/proc/$pid/root" >/dev/null; then echo owned; fi
    member_paths fd | xargs ls -ln | sed -n 's/.* socket:\[\([0-9]*\)\]$/inode \1/p'
    sed 's/^/tcp /' "/proc/$pid/net/tcp" "/proc/$pid/net/tcp6"
    sed 's/^/udp /' "/proc/$pid/net/udp" "/proc/$pid/net/udp6"
  } 2>/dev/null | awk '
    $1 == "owned" { owned = 1; print; next }
    $1 == "inode" { inodes[$2]; next }
    owned && !($11 in inodes) { next }
    { port = $1 substr($3, length($3) - 4) }
    $5 == "0A" || ($1 == "udp" && $5 == "07") { served[port]; if (!seen[$1 $3]++ && count[$1]++ < 1000) print "listen", $1, $3 }
    $1 == "tcp" && $5 == "01" && !(port in served) && !seen[$4]++ && peers++ < 1000 { print "peer", $4 }'
}

# Arguments: SERVICE PID
do_processes() {
  echo "now $(date +%s)"
  find_processes "$1" "$2" || return
  echo "ticks $(start_ticks "$pid") $(start_ticks self)"
  if [ "$(cat "/proc/$pid/uid_map")" != "$(cat /proc/self/uid_map)" ]; then
    sed 's/^/map /' "/proc/$pid/uid_map"
  fi
  member_paths status | xargs cat 2>/dev/null | awk '
    $1 == "Uid:" { uid = $5 }
    $1 == "Gid:" { gid = $5 }
    $1 == "Groups:" { groups = gid; for (i = 2; i <= NF; i++) groups = groups "," $i }
    $1 == "CapEff:" && !seen[uid]++ { print "user", uid, groups, $2 }'
  print_sockets
}

# Runs find as the user on descriptor 4, because the user may not enter the folders above a volume.
# Arguments: COUNT EXPRESSION...
find_as_user() {
  most=$1
  shift
  # shellcheck disable=SC2086 # It is a command with its arguments.
  timeout "$seconds" nice $as_user find -H /proc/self/fd/4 -xdev "$@" -printf '/%P\n' 2>/dev/null | head -n "$most"
}

# Lists what a user can or cannot write to. The kernel answers through access(2), so ACLs count and nothing is written.
# Arguments: PATH UID GID[,GID]... privileged|plain writable|denied
do_write_access() {
  allow "$1"
  target=$(readlink -f "$1") || return
  allow "$target"
  number "$2"
  case $3 in '' | *[!0-9,]*) refuse "$3" ;; esac
  [ -d "$target" ] || [ -f "$target" ] || return
  exec 4<"$target"
  as_user="setpriv --reuid=$2 --regid=${3%%,*} --groups=$3 --inh-caps=-all --bounding-set=-all"
  if [ "$(id -u)" != 0 ]; then
    [ "$(id -u)" = "$2" ] || return
    as_user=
  elif [ "$4" = privileged ]; then
    as_user=
  fi
  seconds=20
  [ -n "$(find_as_user 1 -maxdepth 0 \( -writable -o -true \))" ] || return
  kind=$4
  if [ "$5" = writable ]; then
    set -- -writable \( -type f -o -type d -executable \)
    walk_seconds=0.3
  else
    set -- \( -type f ! -writable -o -type d ! \( -writable -executable \) \)
    walk_seconds=3
  fi
  find_as_user 1 -maxdepth 0 "$@"
  # Owners and modes do not limit such a user.
  [ "$kind" != privileged ] || return 0
  find_as_user 500 -maxdepth 1 "$@"
  seconds=$walk_seconds
  find_as_user 5000 -type d "$@"
  find_as_user 500 -maxdepth 3 -type f "$@"
}

# A log can contain anything, so a read-only key does not reach it.
do_log() {
  [ -z "$restricted" ] || refuse logs
  print_log "$1" 2>&1 | tail -c 200000
}
