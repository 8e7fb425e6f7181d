#!/bin/sh
# Replaces the holds at the end of a Compose file. Arguments: FOLDER FILE MARK TEST_COMMAND LINE...
set -e
umask 022
cd -- "$1"
file=$(readlink -f -- "$2")
mark=$3 test_command=$4
shift 4

remove_holds() {
  grep -qsF -- "$mark" "$file" || return 0
  sed -i "/^--- .* $mark /d" "$file"
  [ -s "$file" ] || rm -- "$file"
}

remove_holds
[ $# -gt 0 ] || exit 0
[ -z "$(tail -c 1 -- "$file" 2>/dev/null)" ] || echo >>"$file"
printf '%s\n' "$@" >>"$file"
# Not every version of Compose merges several documents in one file. The command's output has secrets.
if ! sh -c "$test_command" </dev/null >/dev/null 2>&1; then
  remove_holds
  echo 'Warning: with this version of Compose, a plain "up" releases everything that is paused.'
fi
