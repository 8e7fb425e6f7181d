#!/bin/sh
# Gives a stopped server the standby's data directory. It follows held-ids.sh and find-folder.sh.
# The other arguments: the maps for users and groups, and the steps whose databases it has.
# shellcheck disable=SC2154 # Those scripts set the variables.
users=$1 groups=$2
shift 2
if [ ! -e "$item.placed" ] && [ -d "$item" ]; then
  give_host_ids "$item" "$users" "$groups"
  umask 022
  mkdir -p -- "$folder"
  if [ -n "$(ls -A -- "$folder")" ]; then
    kept=$(mktemp -d -- "$folder.blackstart-before_XXXXXX")
    find "$folder/" -mindepth 1 -maxdepth 1 ! -name lost+found -exec mv -t "$kept" {} +
  fi
  # Hard links are impossible on another file system.
  cp -alT -- "$item" "$folder/." 2> /dev/null || cp -aT -- "$item" "$folder/."
  sync -f -- "$folder"
  for step; do
    : > "${item%/*}/$step.placed"
  done
  : > "$item.placed"
fi
rm -rf "$item"
