#!/bin/sh
# The start of every script that rebuilds a whole server. $1 is the system.
# shellcheck disable=SC2034,SC2154 # The scripts that follow set and use the variables.
set -e
umask 022
export LC_ALL=C
PATH=$PATH:/usr/sbin:/sbin
state=/var/lib/blackstart-server
kept=/var/lib/blackstart-kept/$1/before_$(date -u +%Y%m%d_%H%M%S)_$$
# Settings have secrets, and only /usr is on disk in a sandbox.
software=/usr/software.blackstart-stage
settings=/settings.blackstart-stage

# Owners and ACLs follow the names.
extract() {
  tar -x -p -i -f - --acls --xattrs --xattrs-include='*' --keep-directory-symlink --warning=no-timestamp -C "$1"
}

# Extracts the input to $1/root. Its folder .plan, which has the lists for the next script, becomes $1/plan.
stage() {
  rm -rf "$1"
  mkdir -m 700 "$1"
  mkdir "$1/root"
  extract "$1/root"
  mv "$1/root/.plan" "$1/plan"
}

# Writes to disk while the input still arrives, until the script ends. That shortens the sync before the renames.
sync_meanwhile() {
  [ ! -e /run/blackstart-sandbox ] || return 0
  (
    exec >/dev/null 2>&1
    while sleep 1 && kill -0 $$; do sync -f /usr; done
  ) &
}

# Arguments: STAGE KEPT_PREFIX [EXPECTED_STATUS]
move_tree() {
  perl -e "$mover" "$1/root" "$kept" "$2" "$3"
}

exists() {
  [ -e "$1" ] || [ -h "$1" ]
}

set_aside() (
  exists "$1" || exit 0
  umask 077
  mkdir -p "$kept${1%/*}"
  if [ -h "$1" ]; then readlink "$1" >"$kept$1.symlink"; else cat "$1" >"$kept$1"; fi
  rm "$1"
)

# Gives the cron files of packages a name that cron ignores, on the target and in the stage $1.
hold_cron_files() {
  while IFS= read -r path; do
    for file in "$path" "$1/root$path"; do
      ! exists "$file" || mv -f "$file" "${file%/*}/.blackstart-held-${file##*/}"
    done
  done <"$1/plan/held"
}
