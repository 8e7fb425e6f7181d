#!/bin/sh
# Initialises the control shell of the connection CONNECTION_ID. It follows processes.sh.
# shellcheck disable=SC2034 # `look` reads `known`.

# `answer ID` prints the output of the function `question` as one line.
answer() {
  printf '\n%s %s\n' "$1" "$(question 2>&1 | tr '\n' ' ')"
}

is_own_folder() {
  [ -d "$1" ] && [ -O "$1" ]
}

first_writable() {
  for folder; do
    if [ -w "$folder" ]; then
      echo "$folder"
      return
    fi
  done
  echo none
}

# `report_host` prints a folder for secrets (preferably in memory), a folder for state, and `gzip` if the host has it.
# The state folder is preferably on disk, because systemd clears a user's shared memory when their last session ends.
report_host() {
  echo "folders $(first_writable /dev/shm /tmp /var/tmp) $(first_writable /tmp /dev/shm /var/tmp)"
  ! command -v gzip >/dev/null || echo gzip
}

# `claim KEY OWNER` cleans up after killed commands, and stops the transfer that OWNER has left with this key.
# It prints `busy PID...` and fails if a command with this key is running. A batch has a file for each of its other keys.
claim() {
  for state in /tmp/blackstart.*.*.* /dev/shm/blackstart.*.*.* /var/tmp/blackstart.*.*.*; do
    is_own_folder "$state" || continue
    [ ! -h "$state" ] || continue
    [ ! -e "$state/255" ] || continue
    name=$state
    [ ! -e "$state/$1" ] || name=/blackstart.$1.batch
    case $name in
      */blackstart."$1"."$2"*) stop "$state" ;;
      */blackstart."$1".*) ;;
      # Reading the process table for each parallel command would delay every start.
      *) kill -s 0 "${state##*.}" 2>/dev/null && continue ;;
    esac
    known=
    look "$state"
    case $found:$name in
      :*) clean "$state" ;;
      */blackstart."$1".*)
        echo "busy ${found# }"
        return 1
        ;;
    esac
  done
  return 0
}

# `report_end ID FILE` is used after `ssh` exits with 255. It prints `not-begun`, `255` if that was the program's own exit
# code, or `unknown`.
report_end() {
  result=unknown
  rm "$2" 2>/dev/null && result=not-begun
  for state in /tmp/blackstart.*."$1".* /dev/shm/blackstart.*."$1".* /var/tmp/blackstart.*."$1".*; do
    is_own_folder "$state" || continue
    if [ -e "$state/255" ]; then
      [ $result = not-begun ] || result=255
      found=
    else
      known=
      look "$state"
    fi
    [ -n "$found" ] || clean "$state"
  done
  echo $result
}

# `stop_command ID FILE INPUT` prints `stopped`, or `left` followed by the PIDs that could not be killed.
stop_command() {
  rm -f "$2"
  for state in /tmp/blackstart.*."$1".* /dev/shm/blackstart.*."$1".* /var/tmp/blackstart.*."$1".*; do
    is_own_folder "$state" || continue
    # Hang up a terminal first, which lets daemons survive. Its state folder disappears as soon as its program exits.
    if [ "$3" = terminal ]; then
      hangup "${state##*.}"
      for _ in 1 2 3 4 5; do
        [ -d "$state" ] || continue 2
        sleep 1
      done
    fi
    if ! stop "$state"; then
      [ ! -f "$state/clean" ] || sh "$state/clean" >/dev/null 2>&1
      echo "left ${found# }"
      return
    fi
    clean "$state"
  done
  echo stopped
}

# An uploaded command that never started still contains its secrets. The last upload may still be under way.
uploads=blackstart-$CONNECTION_ID
trap 'wait; rm -f /tmp/"$uploads"-* /dev/shm/"$uploads"-* /var/tmp/"$uploads"-*' EXIT
trap exit HUP TERM PIPE
