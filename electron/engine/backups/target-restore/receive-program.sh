#!/bin/sh
# Stores the laptop's restic from stdin, where it is compressed.
mkdir -p "${work:?}/bin" || exit
gzip -d > "$work/bin/new" || exit
chmod 700 "$work/bin/new"
"$work/bin/new" version > /dev/null 2>&1 || unable "restic is not installed, and this laptop's does not run there"
mv "$work/bin/new" "$work/bin/restic"
