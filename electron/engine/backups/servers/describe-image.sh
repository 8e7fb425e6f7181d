#!/bin/sh
# Runs inside a database image, and prints what it contains as lines of "FIELD VALUE".
# $1 lists the possible names of the server. The other arguments are programs to look for.
names=$1
shift
for folder in /usr/lib/postgresql/*/bin /usr/pgsql-*/bin /usr/sbin /usr/libexec; do
  PATH=$PATH:$folder
done
for name in $names; do
  server=$(command -v "$name") && break
done
if [ -z "$server" ]; then
  echo "The image has no ${names%% *} on its PATH." >&2
  exit 1
fi

# This fails if the image needs instructions that the processor lacks.
version=$("$server" --version) || exit
folder=$(dirname "$(readlink -f "$server")")
echo "version $version"
echo "folder $folder"
PATH=$folder:$PATH
for program in $names "$@"; do
  path=$(command -v "$program") && echo "program $path"
done
[ "$name" = postgres ] || exit 0

# Small images have no pg_config.
prefix=${folder%/*}
for share in "$("$folder/pg_config" --sharedir 2>/dev/null)" "/usr/share/postgresql/${prefix##*/}" "$prefix/share/postgresql" "$prefix/share"; do
  [ -d "$share/extension" ] && break
done
for file in "$share"/extension/*.control; do
  file=${file##*/}
  echo "extension ${file%.control}"
done
