#!/bin/sh
# Copies a rebuilt standby's data directory from its primary, and starts it. It follows standby.sh, and can be repeated.
# shellcheck disable=SC2154 # standby.ts sets the variables.
if [ ! -e "$folder/standby.signal" ]; then
  write_service_file
  copy_from_primary
  configure_standby "$copy" "$(printf '%s\n' "$auto_conf" | sed '/^ *archive_mode[ =]/d')"
  swap_in_copy
fi
start_standby
