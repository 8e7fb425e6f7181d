#!/bin/sh
# Copies a rebuilt standby's data directory from its primary, and starts it. It follows standby.sh, and can be repeated.
# shellcheck disable=SC2154 # standby.ts sets the variables.
if [ -e "$marker" ] || [ ! -e "$folder/standby.signal" ]; then
  write_service_file
  make_room
  copy_from_primary
  configure_standby "$(printf '%s\n' "$auto_conf" | sed '/^ *archive_mode[ =]/d')"
fi
start_standby
