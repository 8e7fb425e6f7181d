#!/bin/bash
# Stands in for the task database-up. Takes true if the server may archive, and then the command that prints its state.
_wait_for_server() {
  _deadline=$((SECONDS + 300))
  until _state=$("${@:2}" 2> /dev/null) && [ "${_state%%|*}" = t ]; do
    if [ "$SECONDS" -ge "$_deadline" ]; then
      "${@:2}" || true
      _fail 'The server did not start within 5 minutes.'
    fi
    sleep 2
  done
  case "$1|$_state" in
    'false|t|on|'* | 'false|t|always|'*)
      _fail 'WAL archiving is on, so this server can write into the old backups. Set archive_mode=off, restart the server and repeat this command.'
      ;;
  esac
}
