#!/bin/sh
# shellcheck disable=SC2154 # The read script sets the variable.

# Runs a container's own health check. Arguments: CONTAINER COMMAND...
do_health() {
  container "$1"
  timeout 15 "$engine" exec "$@" >/dev/null 2>&1
}
