#!/bin/sh
# Functions that run a user's script. The engine appends their calls, and sends it all on stdin, because it has secrets.

# `require PROGRAM...` stops at a missing one. A test that expects a refusal would otherwise pass without it.
require() {
  for program; do
    command -v "$program" >/dev/null && continue
    echo "needs $program"
    exit 1
  done
}

# The folder is the script's home too, so it only finds the files that a kit has.
enter_folder() {
  [ -n "$TMPDIR" ] || [ ! -w /dev/shm ] || export TMPDIR=/dev/shm
  folder=$(mktemp -d) || exit
  trap 'rm -rf "$folder"' EXIT
  trap exit HUP INT TERM
  cd "$folder" || exit
  export HOME="$folder"
}

# `write NAME BASE64`
write() {
  printf %s "$2" | base64 -d >"./$1" && chmod 700 "./$1" || exit
}

# `start COMMAND...`
start() {
  echo started
  "$@" </dev/null 2>&1
  exit
}
