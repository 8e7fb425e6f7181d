#!/bin/sh
# Functions that run a user's script. The engine appends their calls, and sends it all on stdin, because it has secrets.

is_announced=

# `require PROGRAM...` stops at a missing one. A test that expects a refusal would otherwise pass without it.
require() {
  for program; do
    command -v "$program" >/dev/null && continue
    echo "needs $program"
    exit 1
  done
}

# `enter_folder PATH`
enter_folder() {
  cd "$1" || exit
}

enter_temporary_folder() {
  [ -n "$TMPDIR" ] || [ ! -w /dev/shm ] || export TMPDIR=/dev/shm
  folder=$(mktemp -d) || exit
  trap 'rm -rf "$folder"' EXIT
  trap exit HUP INT TERM
  cd "$folder" || exit
}

# The folder becomes the home of a health check, so it only finds the files that a kit has.
isolate() {
  export HOME="$PWD"
  is_announced=yes
}

# `export_path VARIABLE NAME`
export_path() {
  export "$1=$PWD/$2"
}

# `write NAME BASE64`
write() {
  printf %s "$2" | base64 -d >"./$1" && chmod 700 "./$1" || exit
}

# `start COMMAND...` announces the start of a health check, whose client may fail before it.
start() {
  [ -z "$is_announced" ] || echo started
  "$@" </dev/null 2>&1
  exit
}
