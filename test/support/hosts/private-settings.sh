#!/bin/bash
# private-settings.sh PROC FOLDER [SETTING...]: covers kernel settings under PROC with copies, which it keeps in FOLDER.
# The kubelet and dockerd insist on writing settings that belong to the whole machine. Run this in their mount namespace.
set -euo pipefail
proc=$1 folder=$2
shift 2

mkdir -p "$folder"
for setting in vm/{overcommit_memory,panic_on_oom} kernel/{panic,panic_on_oops} kernel/keys/root_max{keys,bytes} "$@"; do
  [ -e "$proc/sys/$setting" ] || continue
  copy=$folder/${setting##*/}
  cat "$proc/sys/$setting" >"$copy"
  mount --bind "$copy" "$proc/sys/$setting"
done
