#!/bin/sh
# Copies the data directory of a stopped server. It follows find-folder.sh.
# shellcheck disable=SC2154 # That script sets the variables.
rm -rf "$item" "$item.part"
if [ -n "$(find "$folder/" -maxdepth 4 -type l \( -path '*/pg_tblspc/*' -o -name pg_wal \) -print -quit)" ]; then
  echo 'The standby does not keep this server, because it has files outside of its data directory.'
  exit
fi
cp -aT --reflink=auto -- "$folder/." "$item.part"
mv -T "$item.part" "$item"
