#!/bin/bash
# Provides what ManualStaging promises to a stage script.
fail() {
  _fail "$1"
}

fact() {
  printf '%s\n' "$2" > "fact.$1"
}

client() {
  "${_client[@]}" "$@"
}

# Takes the path that resolved to BACKUP. A link in the folder UNPACKED came from the backup, and can point to the
# operator's own files. Links outside that folder are the operator's.
_require_inside() {
  [ -d "${UNPACKED-}" ] || return 0
  _parent=$1
  until [ "$_parent" -ef "$UNPACKED" ]; do
    [[ $_parent == */* ]] || return 0
    _parent=${_parent%/*}
  done
  [[ $BACKUP/ == "$(realpath -e -- "$UNPACKED")"/* ]] ||
    _fail "$1 leads out of the backup through a symbolic link. Select the path that has the data, or another restore point."
}

# Takes SCRIPT BACKUP, and then the words that run a command on the target.
_stage() {
  _on_failure 'No changes were made.'
  _client=("${@:3}")
  BACKUP=$(realpath -e -- "$2")
  _require_inside "$2"
  _script=$(cat "$1")
  _staged=$(mktemp -d "$PWD"/staged.XXXXXX)
  (
    export BACKUP LC_ALL=C
    cd "$_staged" || exit
    eval "$_script"
  )
  _on_failure
}

_fact() {
  cat "$_staged/fact.$1"
}
