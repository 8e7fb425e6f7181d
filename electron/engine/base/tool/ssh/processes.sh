#!/bin/sh
# Functions for the processes of a command on the remote host. STATE is the command's state folder.

# `look STATE` sets `found` to a command's live processes: its session, processes with its marker, and their descendants.
look() {
  leader=${1##*.}
  id=${1%.*}
  id=${id##*.}
  found=
  if [ ! -r /proc/self/stat ]; then
    kill -s 0 "$leader" 2>/dev/null && found=$leader
    return 0
  fi
  case $(tr -d '\000' 2>/dev/null </proc/"$leader"/cmdline) in
    *"$id"* | '') ;;
    *) leader=none ;;
  esac
  known="$known $(grep -ls "BLACKSTART_STEP=$id" /proc/[0-9]*/environ | cut -d/ -f3 | tr '\n' ' ') "
  for stat in /proc/[0-9]*/stat; do
    read -r row 2>/dev/null <"$stat" || continue
    pid=${row%% *}
    # shellcheck disable=SC2086 # The fields after the name are the state, parent, group and session.
    set -- ${row##*) }
    case $known in
      *" $pid "* | *" $2 "*) ;;
      *) [ "$4" = "$leader" ] || continue ;;
    esac
    [ "$1" = Z ] || [ "$pid" = "$feeder" ] || [ "$pid" = $$ ] || found="$found $pid"
  done
  known="$known$found "
}

# `stop STATE` kills them and fails if any survive. It spares the command's own shell, which cleans up, and the process
# that holds its stdin open, because EOF could be mistaken for the end of the data.
stop() {
  known=
  feeder=$(cat "$1/feeder" 2>/dev/null)
  may_sudo=$(cat "$1/sudo" 2>/dev/null)
  for round in TERM:0.1 :0.2 :0.7 :1 :1 :1 :1 KILL:0.2 KILL:0.8 KILL:1 KILL:1 :0; do
    look "$1"
    [ -n "$found" ] || return 0
    signal=${round%:*}
    [ -r /proc/self/stat ] || found=-$leader
    [ -z "$signal" ] || for pid in $found; do
      [ "$pid" != "$leader" ] || continue
      kill -s "$signal" -- "$pid" ||
        kill -s "$signal" "$pid" ||
        { [ -n "$may_sudo" ] && sudo -n sh -c "kill -s $signal $pid"; }
    done 2>/dev/null
    sleep "${round#*:}" 2>/dev/null || sleep 1
  done
  return 1
}

# `hangup LEADER` sends SIGHUP to the other processes in a session.
hangup() {
  for stat in /proc/[0-9]*/stat; do
    read -r row <"$stat" || continue
    pid=${row%% *}
    # shellcheck disable=SC2086 # Each field becomes an argument, so that $5 is the session.
    set -- "$1" ${row##*) }
    [ "$5" != "$1" ] || [ "$pid" = "$1" ] || kill -s HUP "$pid"
  done 2>/dev/null
}

# `clean STATE` removes the command's secrets and its state folder.
clean() {
  [ ! -f "$1/clean" ] || sh "$1/clean"
  rm -rf "$1"
} >/dev/null 2>&1
