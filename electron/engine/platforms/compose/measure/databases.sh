#!/bin/sh
# Measures the database server in a container. With the suffix -peer, the client runs as the server's OS account.
# Arguments: CONTAINER DATABASE_ENGINE DATABASE...
# shellcheck disable=SC2154 # The read script's other parts set the variables.
do_measure_server() {
  container "$1"
  measurer "${2%-peer}"
  server_id=$1 login=$2
  shift 2
  case $login in
    *-peer) "$engine" exec -u "${account:?}" "$server_id" sh -c "$script" sh "$@" ;;
    *) read_in_container "$engine" "$server_id" sh "$@" ;;
  esac
}
