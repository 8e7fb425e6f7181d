#!/bin/bash
# Implements the documented interface of the official PostgreSQL image.
set -eo pipefail
[[ $1 != -* ]] || set -- postgres "$@"
[[ $1 = postgres && ! " $* " =~ \ (--help|--version|-V|--describe-config)\  ]] || exec "$@"

for name in POSTGRES_{USER,PASSWORD,DB,INITDB_ARGS}; do
  file=${name}_FILE
  [ -n "${!file}" ] || continue
  [ -z "${!name}" ] || { echo "error: both $name and $file are set" >&2; exit 1; }
  export "$name=$(<"${!file}")"; unset "$file"
done
export POSTGRES_USER=${POSTGRES_USER:-postgres}
export POSTGRES_DB=${POSTGRES_DB:-$POSTGRES_USER}

mkdir -p "$PGDATA"; chmod 700 "$PGDATA" || true
if [ "$(id -u)" = 0 ]; then
  find "$PGDATA" /var/run/postgresql/ ! -user postgres -exec chown postgres {} +
  exec gosu postgres "$0" "$@"
fi
if [ -s "$PGDATA/PG_VERSION" ]; then echo 'The data folder has a database. Skipping initialization.'; exec "$@"; fi

if [ -z "$POSTGRES_PASSWORD" ] && [ "$POSTGRES_HOST_AUTH_METHOD" != trust ]; then
  echo 'Error: a new database needs POSTGRES_PASSWORD, or POSTGRES_HOST_AUTH_METHOD=trust.' >&2; exit 1
fi
eval 'initdb --no-sync --username="$POSTGRES_USER" --pwfile=<(printf "%s\n" "$POSTGRES_PASSWORD")' "$POSTGRES_INITDB_ARGS"
echo "host all all all ${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}" >>"$PGDATA/pg_hba.conf"

# This temporary server answers on the socket, but not on TCP. A client that connects now is cut off when it stops.
options=$(printf '%q ' "${@:2}" -c listen_addresses= -p "${PGPORT:-5432}")
PGUSER=$POSTGRES_USER pg_ctl --wait -o "$options" start
sql() { PGHOST='' psql -X -v ON_ERROR_STOP=1 --username "$POSTGRES_USER" --dbname "$POSTGRES_DB" "$@"; }
[ "$POSTGRES_DB" = postgres ] || sql --dbname postgres -v name="$POSTGRES_DB" <<<'CREATE DATABASE :"name"'
for file in /docker-entrypoint-initdb.d/*; do
  case $file in
    *.sh) if [ -x "$file" ]; then "$file"; else . "$file"; fi ;;
    *.sql) sql -f "$file" ;;
    *.sql.gz) gunzip -c "$file" | sql ;;
  esac
done
pg_ctl --wait -m fast stop
echo 'PostgreSQL init process complete; ready for start up.'
exec "$@"
