#!/bin/sh
# Creates the empty staging folder $1. It is kept instead if it has the interrupted transfer $2, and no other account
# can have written in it.
set -e
if [ -n "$2" ] && [ ! -L "$1" ] && [ ! -L "$1/$2" ] && [ -d "$1/$2" ]; then
  case $(stat -c %u:%a "$1") in
    "$(id -u)":*700)
      echo 'Staging folder: resumed'
      exit
      ;;
  esac
fi
rm -rf -- "$1"
mkdir -m 700 -- "$1"
echo 'Staging folder: empty'
