#!/bin/bash
# Removes what a failed command has unpacked, so that no later command restores part of a backup.
discard() {
  rm -rf -- "$1"
  echo 'The backup is truncated, or could not be unpacked. Fix the cause or select another restore point.' >&2
  return 1
}

# tar accepts an archive that is cut between two files. The log of a complete one ends with two notes between
# asterisks, in any language: a block of NULs, and the end of the file.
check_tar() {
  [ "$(tail -n 2 tar.log | grep -c ': \*\*.*\*\*$')" = 2 ] || discard "$1"
}
