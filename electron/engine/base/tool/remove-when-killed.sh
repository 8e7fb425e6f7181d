#!/bin/sh
# Removes the temporary folders with the mark $0 if their owner dies.
# Arguments: the `NAME=MARKER` of the programs to kill, which may be empty, then the parent folders.

# EOF without a line means that the owner has died.
read -r _ && exit
# shellcheck disable=SC2046 # Each PID is an argument.
[ -z "$1" ] || kill $({
  grep -lzxF -- "$1" /proc/[0-9]*/environ
  grep -lzF -- "$1/" /proc/[0-9]*/environ
} | cut -d / -f 3)
shift
# The owner's servers need time to exit.
sleep 2
for parent; do
  rm -rf -- "$parent"/bs-*-"$0"-?????? || exit
done
