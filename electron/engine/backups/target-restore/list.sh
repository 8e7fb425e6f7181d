#!/bin/sh
# Prints the compressed listing of the restored folders. Arguments: the program that lists them, the patterns of the
# refused attributes, one on each line, and the ids of the folders.
lister=$1
shift
{ cd "${work:?}/ready" && perl -e "$lister" -- "$(uname -m)" "$@"; } | gzip -1
