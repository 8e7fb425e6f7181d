#!/bin/sh
# Wraps the local `ssh` and discards login shell output before the command ID ($0). If the ID never appears, the command
# is not known to have started, which counts as an `ssh` failure. The ID is also appended to stdin as an end marker.
# Arguments: `marked` to append the marker or `direct` not to, then the `ssh` command.
skip() {
  held=
  while IFS= read -r line; do
    case $line in
      *"$0")
        command -p cat
        return
        ;;
    esac
    held="$held$line
"
  done
  printf %s "$held" >&2
  printf ' 255' >&5
}

feed() {
  command -p cat && printf %s "$0"
}

# Writes the command's stderr to stdout, and its stdout to descriptor 3.
send() {
  if [ "$input" = direct ]; then
    "$@" 2>&1 >&3
  else
    feed 3>&- | "$@" 2>&1 >&3
  fi
  printf ' %s' $? >&5
}

input=$1
shift
# Descriptor 4 is the real stdout. Descriptor 5 collects exit statuses, of which the last one counts.
exec 4>&1
status=$({ { send "$@" | skip >&2 3>&-; } 3>&1 | skip >&4; } 5>&1)
exit "${status##* }"
