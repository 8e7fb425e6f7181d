#!/bin/sh
# Takes the first two arguments: a path or ENGINE:VOLUME, and its item on the standby.
# shellcheck disable=SC2034 # The script that follows reads them.
set -e
folder=$1 item=$2
shift 2
case $folder in
  /*) ;;
  *) folder=$("${folder%%:*}" volume inspect --format '{{or (index .Options "device") .Mountpoint}}' -- "${folder#*:}") ;;
esac
