#!/bin/sh
# Functions that make a packaged PostgreSQL server a standby.
# shellcheck disable=SC2154 # standby.ts sets the variables.
set -e
cd /
bin=/usr/lib/postgresql/$major/bin
marker=$folder.blackstart-stage

as_postgres() {
  runuser -u postgres -- "$@"
}

sql() {
  as_postgres "$bin/psql" -XAtqw -v ON_ERROR_STOP=1 --port "$port" -c "$1" postgres
}

# A service file keeps the password out of the arguments.
write_service_file() {
  PGSERVICEFILE=$(as_postgres mktemp)
  export PGSERVICEFILE PGCONNECT_TIMEOUT=20
  trap 'rm -f "$PGSERVICEFILE"' EXIT
  printf '%s\n' "$service" | as_postgres tee "$PGSERVICEFILE" >/dev/null
}

# The marker shows that what is in the folder is from an interrupted attempt.
make_room() {
  systemctl stop -- "$unit"
  [ ! -e "$marker" ] || rm -rf -- "$folder"
  [ -z "$(ls -A "$folder" 2>/dev/null)" ] || mv -- "$folder" "$folder.blackstart-before_$(date -u +%Y%m%d_%H%M%S)"
  install -d -o postgres -g postgres -m 700 "$folder"
  : >"$marker"
}

copy_from_primary() {
  # A primary that has survived still has the slot.
  [ -z "$slot" ] ||
    as_postgres "$bin/pg_receivewal" --dbname service=primary --no-password --create-slot --if-not-exists --slot "$slot"
  as_postgres "$bin/pg_basebackup" --dbname service=primary --no-password --checkpoint fast ${slot:+--slot "$slot"} --pgdata "$folder"
}

# The argument is the content of postgresql.auto.conf.
configure_standby() {
  printf '%s\n' "$1" | as_postgres tee "$folder/postgresql.auto.conf" >/dev/null
  as_postgres touch "$folder/standby.signal"
  sync "$folder/postgresql.auto.conf" "$folder/standby.signal" "$folder"
  rm -f "$marker"
}

start_standby() {
  systemctl start -- "$unit"
  for _ in $(seq 120); do
    [ "$(sql 'select status from pg_stat_wal_receiver' 2>/dev/null)" != streaming ] || return 0
    sleep 1
  done
  echo "The standby does not stream from its primary. See the log of $unit." >&2
  exit 1
}
