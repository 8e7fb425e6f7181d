#!/bin/sh
# Installs the forced command of a read-only key, and authorizes the key for the account that has logged in.
# shellcheck disable=SC2154 # install-access.ts sets the variables.
set -eu
if [ "$(id -u)" != 0 ]; then
  echo 'only root can install the forced command' >&2
  exit 1
fi
umask 022
mkdir -p "${script_path%/*}"
printf %s "$script" >"$script_path.new"
chmod 755 "$script_path.new"
mv -f "$script_path.new" "$script_path"

# The account edits its own file, so that a link in its home cannot redirect a write of root.
if [ -n "$uses_sudo" ]; then set -- sudo -n -H -u "$SUDO_USER"; fi
# shellcheck disable=SC2016 # The inner shell expands these.
"$@" sh -ec '
  umask 077
  mkdir -p ~/.ssh
  keys=~/.ssh/authorized_keys
  if grep -qsxF -- "$1" "$keys"; then exit; fi
  if [ -s "$keys" ] && [ -n "$(tail -c 1 "$keys")" ]; then echo >>"$keys"; fi
  printf "%s\n" "$1" >>"$keys"' sh "$key_line"
