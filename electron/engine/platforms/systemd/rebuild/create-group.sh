#!/bin/sh
# Creates a group unless it exists, and prints its entry. Arguments: NAME GID
if getent group -- "$1"; then exit; fi
id=--gid=$2
if getent group "$2" >/dev/null; then id=--system; fi
groupadd "$id" -- "$1"
getent group -- "$1"
