#!/bin/sh
# What the requests for services and sites need to know about a unit.
# shellcheck disable=SC2034,SC2154 # The read script's other parts set and use the variables.

do_unit_state() {
  unit "$1"
  systemctl show --property=LoadState,ActiveState,SubState,Type,Result,NRestarts,MainPID,ExecMainCode,ExecMainStatus,Listen -- "$1"
}

# A forking service may have no main process.
find_processes() {
  main_process "$1" || pid=
  members=$(unit_members "$1")
  pid=${pid:-${members%%"$nl"*}}
  members=$members$nl$pid
  [ -n "$pid" ]
}

serves() {
  unit "$1"
  is_own_address "$3" || return
  if systemctl show --property=Listen -- "$1" | grep -q ":$4 (Stream)\$"; then return 0; fi
  has_listener "$1" "$2" "$4"
}

# The messages of systemd itself would follow the service's error, so they are only shown if the service has none.
print_log() {
  unit "$1"
  messages=$(journalctl --quiet --boot --lines=100 --output=cat --unit="$1")
  printf '%s\n' "$messages" | grep -vF "$1: " | grep -vE '^(Start(ed|ing)|Stopp(ed|ing)|Failed to start) .*\.$' ||
    printf '%s\n' "$messages"
}
