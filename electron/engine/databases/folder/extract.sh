#!/bin/sh
# Extracts stdin with its extended attributes and ACLs, if the target can take them. Arguments: the staging folder,
# the tar option that reads the archive's ACLs, which is acls for text and xattrs for the kernel's form, and the name
# of the transfer if it has several archives. The file "lost" then carries the outcome from one to the next.
# It follows the definition of tar_with_attributes.
set -e
outcome=restored transfer=$3
if tar "--$2" --warning=no-timestamp --version >/dev/null 2>&1; then
  program=tar_with_attributes
  set -- "$1" "--$2" --warning=no-timestamp
else
  program='tar'
  set -- "$1"
  outcome=lost
fi
# On a full disk, GNU tar would read on to the end of the transfer. Once sed has quit, its next message stops it.
messages=$(
  { "$program" -x -p --numeric-owner -f - -C "$@" 2>&1 && echo 0 || echo $?; } |
    sed -E '/Cannot (write|open|mkdir): (No space left|Disk quota)|: Wrote only [0-9]+ of/q' | tail -n 21
)
status=$(printf '%s\n' "$messages" | tail -n 1)
case $status in
  '' | *[!0-9]*) status=2 ;;
  *) messages=$(printf '%s\n' "$messages" | sed '$d') ;;
esac
# tar only warns about an attribute that it cannot set.
if [ -n "$messages" ]; then
  printf '%s\n' "$messages" >&2
  outcome=lost
fi
if [ -n "$transfer" ] && [ -d "$1/$transfer" ]; then
  case $status:$outcome:$messages in
    0:lost:* | *acl_* | *setxattr*) touch "$1/lost" ;;
  esac
  [ ! -e "$1/lost" ] || outcome=lost
fi
echo "Attributes: $outcome"
exit "$status"
