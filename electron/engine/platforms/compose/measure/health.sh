#!/bin/sh
# shellcheck disable=SC2154 # The read script sets the variable.

# Runs a container's own health check. Arguments: CONTAINER COMMAND...
# The engine runs the same command, so its arguments are in this host's process list anyway.
do_health() {
  container "$1"
  timeout 15 "$engine" exec "$@" >/dev/null 2>&1
}
