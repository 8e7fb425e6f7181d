#!/bin/sh
# Removes what was restored under the ids in the arguments, and the work folder unless other steps still need it.
[ -d "${work:?}" ] || exit 0
lock > /dev/null
for id; do
  remove "$work/ready/$id" "$work/ready/$id".*
done
[ -n "$(ls -A "$work/ready" 2> /dev/null)" ] || remove "$work"
