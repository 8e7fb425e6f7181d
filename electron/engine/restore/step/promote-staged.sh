#!/bin/sh
# Puts a folder in the place of the staging folder that contains it. Arguments: the staging folder, the inner folder's
# path as a printf format, and the files that mark the end of each archive that was sent.
set -e
staging=$1
# shellcheck disable=SC2059
inner=$(printf "./$2/")
shift 2
for marker; do
  if [ ! -f "$staging/$marker" ]; then
    echo 'The transfer was truncated.' >&2
    exit 1
  fi
done
rm -rf -- "$staging-rest"
mv -- "$staging" "$staging-rest"
mv -- "$staging-rest/${inner%/}" "$staging"
rm -rf -- "$staging-rest"
