#!/bin/sh
# Measures the database server of a unit. Arguments: UNIT DATABASE_ENGINE PORT DATABASE...
# shellcheck disable=SC2154 # The read script's other parts set the variables.
do_measure_server() {
  unit "$1"
  measurer "$2"
  number "$3"
  export BLACKSTART_PORT="$3"
  shift 3
  [ -z "$account" ] || exec runuser -u "$account" -- sh -c "$script" sh "$@"
  sh -c "$script" sh "$@"
}
