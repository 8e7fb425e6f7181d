#!/bin/sh
# Creates /etc/timezone or /etc/localtime if the host lacks it. Arguments: PATH ZONE
if [ -f "$1" ] || [ ! -w /etc ]; then exit 0; fi
umask 022
# An earlier start may have left an empty folder there.
if [ -d "$1" ]; then rmdir -- "$1"; else rm -f -- "$1"; fi
if [ "$1" = /etc/timezone ]; then
  echo "$2" >"$1"
elif [ -f "/usr/share/zoneinfo/$2" ]; then
  ln -s "/usr/share/zoneinfo/$2" "$1"
else
  # An empty file means UTC.
  : >"$1"
fi
