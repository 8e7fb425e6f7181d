#!/bin/sh
# Prepares a standby's item for a restore step, and prints its measurement. It follows held-ids.sh.
# Arguments: the item, and the maps for users and groups. A folder stays whole, so that the step can be repeated.
set -e
item=$1
if [ -e "$item.placed" ]; then
  echo 'State: placed'
elif [ -e "$item" ]; then
  give_host_ids "$@"
  rm -rf "$item.work"
  if [ -d "$item" ]; then
    mkdir -p "$item.work/ready"
    cp -al "$item" "$item.work/ready/files"
  fi
  : > "$item.used"
  echo 'State: linked'
fi
[ ! -f "$item.measured" ] || { printf 'Measured: ' && base64 -w 0 "$item.measured" && echo; }
