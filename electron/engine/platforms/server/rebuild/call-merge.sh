#!/bin/sh
# The command of every call of the merge program. The first line of the input has the arguments, and the rest is the
# verb's own input. `upload` installs the program and its request from an archive.
set -ef
export LC_ALL=C
folder=/var/lib/blackstart-server/merge
read -r arguments
# shellcheck disable=SC2086 # It is a list of words.
[ "$arguments" = upload ] || exec perl $folder/merge.pl $arguments
rm -rf $folder.new
install -d -m 700 "${folder%/*}" $folder.new
tar -x -m -f - -C $folder.new
rm -rf $folder
mv $folder.new $folder
