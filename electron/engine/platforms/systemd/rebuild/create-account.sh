#!/bin/sh
# Creates an account unless it exists, and prints its entry. Arguments: NAME UID GROUP OTHER_GROUPS HOME SHELL
id=--uid=$2
if getent passwd "$2" >/dev/null; then id=--system; fi
case $5 in
  /home/*) home=--create-home ;;
  *) home=--no-create-home ;;
esac
getent passwd -- "$1" >/dev/null || useradd "$id" "$home" --gid="$3" --home-dir="$5" --shell="$6" -- "$1"
[ -z "$4" ] || usermod --append --groups="$4" -- "$1"
getent passwd -- "$1"
