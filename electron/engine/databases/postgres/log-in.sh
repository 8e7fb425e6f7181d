#!/bin/sh
# Finds a login for the account $1, and leaves it in the environment and in $runner. Reading and rebuilding share it.
log_in() {
  export PGUSER="$1"
  variables='POSTGRES_PASSWORD POSTGRESQL_PASSWORD'
  # In Bitnami's image and chart, those two belong to the application's account if there is one.
  [ "$1" != postgres ] || variables="POSTGRESQL_POSTGRES_PASSWORD POSTGRES_POSTGRES_PASSWORD $variables"
  runner='' first_host=$PGHOST
  # shellcheck disable=SC2086
  likeliest=$(setting $variables)
  export PGPASSWORD PGHOST
  for PGHOST in "$first_host" "${first_host:-127.0.0.1}"; do
    PGPASSWORD=$likeliest
    connects && return
    for variable in $variables; do
      PGPASSWORD=$(setting "$variable")
      [ "${PGPASSWORD:-$likeliest}" != "$likeliest" ] && connects && return
    done
  done
  # If nothing works, the next client fails with the error of the likeliest login.
  PGHOST=$first_host PGPASSWORD=$likeliest
  # Peer authentication only admits the server's own OS account.
  for runner in 'gosu postgres' 'su-exec postgres' 'runuser -u postgres --'; do
    connects && return
  done
  runner=''
  return 1
}
connects() { PGCONNECT_TIMEOUT=10 $runner psql -Xwc '' postgres </dev/null >/dev/null 2>&1; }
