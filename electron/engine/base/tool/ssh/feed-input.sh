#!/bin/sh
# Copies stdin to a command's named pipe, in the background. It follows processes.sh.
# If the input lacks its end, the connection was lost. The program is then killed without seeing EOF, because it might
# otherwise commit a partial dump.
# Each function returns 0 at the end of the input, 1 if the input was cut, and 2 if the program has closed it.
# shellcheck disable=SC2154 # The command's script sets `state`.

# Reads the format of segments.ts. Only dd never reads more from a pipe than it was asked for.
copy_segments() {
  while read -r kind block count; do
    case $kind in
      end) return 0 ;;
      raw) dd bs="$block" count="$count" iflag=fullblock ;;
      gzip) dd bs="$block" count="$count" iflag=fullblock | gzip -dc ;;
      *) return 1 ;;
    esac && continue
    [ "$(kill -l $?)" != PIPE ] || return 2
    # Some versions of dd ignore SIGPIPE. The program may be about to exit with its own status.
    sleep 1
    return 1
  done
  return 1
}

# Reads input that ssh-wrapper.sh has terminated with END_MARKER, which is not passed to the program.
copy_marked() {
  # The tail of uutils would open a named pipe again, and wait forever if its writer has already finished.
  head -c -${#END_MARKER} <"$state/copy" &
  last=$(tee "$state/copy" | tail -c ${#END_MARKER})
  wait $! || return 2
  # From a pipe, that tail may also print more bytes than it was asked for.
  case $last in *"$END_MARKER") return 0 ;; esac
  return 1
}

exec 3<&0
(
  trap '' TERM HUP
  exec 2>/dev/null >"$state/input" <&3
  read -r self _ </proc/self/stat
  echo "$self" >"$state/feeder"
  "copy_$FRAMING"
  case $? in
    0) exit ;;
    1) [ ! -p "$state/input" ] || stop "$state" ;;
  esac
  while [ -p "$state/input" ]; do
    sleep 1
  done
) &
