#!/bin/bash
# The functions that printed actions call.
_fail() {
  printf '%s\n' "$1" >&2
  exit 1
}

# bash ignores set -e inside a condition, where a failed action would not stop the next one.
_begin() {
  set +e
  (
    set -e
    false
    true
  )
  _status=$?
  [ "$_status" != 0 ] || _fail 'Run this command on its own: not after if or !, and not before && or ||.'
  set -e -o pipefail
  exec < /dev/null
  _staged=
  _left=
  trap _end EXIT
  trap 'exit 1' HUP INT TERM
}

# Takes what a failure leaves behind, and optionally the command that removes it.
_on_failure() {
  _left=${1-}
  _cleanup=("${@:2}")
}

_end() {
  _status=$?
  if [ "$_status" != 0 ] && [ -n "$_left" ]; then
    "${_cleanup[@]:-false}" < /dev/null > /dev/null || printf '%s\n' "$_left" >&2
  fi
  [ -z "$_staged" ] || rm -rf "$_staged"
}

_action() {
  printf -- '- %s\n' "$1"
}

# Prints the first group of the first line that matches, or the whole match if the pattern has no group.
_match() {
  while IFS= read -r _line; do
    [[ $_line =~ $1 ]] || continue
    printf '%s\n' "${BASH_REMATCH[1]-${BASH_REMATCH[0]}}"
    return
  done <<< "${_output-}"
  return 1
}

_unexpected() {
  _fail "Check failed: $1. The output was: ${_output-}"
}

# Takes a sed script and a value.
_escape() {
  printf '%s\n' "$2" | sed "$1"
}

# Shows the messages of a client, and prints what a sed script makes of them.
_summarize() {
  _messages=$(cat)
  printf '%s\n' "$_messages" >&2
  sed -nE "$1" <<< "$_messages"
}
