#!/bin/sh
# Stops a restore, and removes its work folder. It follows stop-work.sh. Argument: that folder.
case $1 in
  /*/blackstart-restore | /*.blackstart-restore_* | /*.blackstart[-_]*-restore) ;;
  *) exit 1 ;;
esac
stop_work "$1" || exit
# PostgreSQL's swap has begun, or its tablespaces are elsewhere. Only its next restore may clean up then.
if [ -e "$1/emptied" ] || [ -e "$1/tablespaces" ]; then exit 1; fi
rm -rf -- "$1" 2> /dev/null || { chmod -R u+rwX -- "$1" && rm -rf -- "$1"; }
