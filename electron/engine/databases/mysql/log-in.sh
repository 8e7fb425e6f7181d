#!/bin/sh
# Finds the password of the account $1, and exports it. The other arguments are a client. Reading and rebuilding share it.
log_in() {
  user=$1
  shift
  suffix=PASSWORD
  [ "$user" != root ] || suffix=ROOT_PASSWORD
  likeliest=$(setting "MARIADB_$suffix" "MYSQL_$suffix")
  export MYSQL_PWD
  # The image of LinuxServer.io sets root's password only for remote logins.
  for MYSQL_PWD in "$likeliest" '' "$(setting "MYSQL_$suffix")"; do
    "$@" --user="$user" --connect-timeout=10 -e 'DO 0' </dev/null >/dev/null 2>&1 && return
  done
  # The next client then fails with the error of the likeliest login.
  MYSQL_PWD=$likeliest
  return 1
}
