#!/bin/bash
_login() (
  _line=
  for _word; do
    _line="$_line '$(printf '%s' "$_word" | sed "s/'/'\\\\''/g")'"
  done
  read -ra _ssh_options <<< "${SSH_OPTIONS-}"
  ssh "${_ssh_options[@]}" ${SSH_KEY:+-i "$SSH_KEY"} ${_via:+-J "$_via"} -- "$_host" "$_line"
)

# Takes HOST JUMP_HOST COMMAND. A secret that the command names is copied into the host's memory while the command runs.
# shellcheck disable=SC2016 # The remote shell expands the argument.
_ssh() (
  _host=$1
  _via=$2
  shift 2
  _secrets=$(printf '%s\n' "$@" | grep -o "${RAM:?}/[a-z0-9_]*" | sed 's|.*/||') || true
  if [ -n "$_secrets" ]; then
    tar -cf - -C "$RAM" -T - <<< "$_secrets" | _login sh -c 'mkdir -m 700 "$0" && tar -xof - -C "$0"' "$RAM" || exit
    trap '_login rm -r "$RAM" < /dev/null' EXIT
  fi
  _login "$@"
)
