#!/bin/sh
# Gives the held cron files of packages their names back. The arguments are the files that must exist afterwards.
for file in /etc/cron.*/.blackstart-held-*; do
  [ ! -e "$file" ] || mv -f "$file" "${file%/*}/${file##*/.blackstart-held-}" || exit
done
status=0
for file; do
  [ ! -e "$file" ] || continue
  echo "blackstart: $file was not released, because it no longer exists. Restore it." >&2
  status=1
done
exit $status
