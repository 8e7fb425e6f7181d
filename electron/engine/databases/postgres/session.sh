#!/bin/sh
# Follows log-in.sh. Defines "run", a read-only client with the most privileged login that works, and sets $is_superuser.
[ -z "$BLACKSTART_PORT" ] || export PGPORT="$BLACKSTART_PORT"
for bin in /usr/lib/postgresql/*/bin /usr/pgsql-*/bin; do [ ! -x "$bin/psql" ] || PATH=$bin:$PATH; done
export PGDATABASE=postgres PGCONNECT_TIMEOUT=10 PGCLIENTENCODING=UTF8
export PGOPTIONS="-c default_transaction_read_only=on -c search_path=pg_catalog -c statement_timeout=60s"
runner=''
run() { $runner psql -XqAtw -v ON_ERROR_STOP=1 "$@"; }

# Bitnami's image can leave the superuser without a password, so the application's account is the last resort.
is_superuser=off ordinary=''
for user in "$(setting POSTGRES_USER)" postgres "$(setting POSTGRESQL_USERNAME POSTGRESQL_USER POSTGRES_USERNAME)"; do
  if [ -n "$user" ] && log_in "$user"; then
    is_superuser=$(run -c 'show is_superuser')
    [ "$is_superuser" != on ] || break
    ordinary=${ordinary:-$user}
  fi
done
if [ "$is_superuser" != on ]; then
  user=${ordinary:-$(setting POSTGRES_USER)}
  log_in "${user:-postgres}"
fi
