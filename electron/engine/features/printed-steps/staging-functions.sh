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

# Takes SCRIPT BACKUP, and then the words that run a command on the target.
_stage() {
  _on_failure 'No changes were made.'
  _client=("${@:3}")
  BACKUP=$(realpath -e -- "$2")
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
