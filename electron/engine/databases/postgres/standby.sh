#!/bin/sh
# Functions that make a packaged PostgreSQL server a standby.
# shellcheck disable=SC2154 # standby.ts sets the variables.
set -e
cd /
bin=/usr/lib/postgresql/$major/bin
folder=$(realpath -m -- "$folder")
copy=$folder.blackstart-copy
# A mount point cannot be renamed, so it gets the copy directly, which pg_basebackup only does if it is empty.
! mountpoint -q -- "$folder" || copy=$folder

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

# Only an unfinished copy is ever deleted. The data directory stays as it is until the copy is complete.
copy_from_primary() {
  [ "$copy" = "$folder" ] || rm -rf -- "$copy"
  install -d -o postgres -g postgres -m 700 "$copy"
  # A primary that has survived still has the slot.
  [ -z "$slot" ] ||
    as_postgres "$bin/pg_receivewal" --dbname service=primary --no-password --create-slot --if-not-exists --slot "$slot"
  as_postgres "$bin/pg_basebackup" --dbname service=primary --no-password --checkpoint fast ${slot:+--slot "$slot"} --pgdata "$copy"
}

# The arguments are a data directory and the content of its postgresql.auto.conf.
configure_standby() {
  printf '%s\n' "$2" | as_postgres tee "$1/postgresql.auto.conf" >/dev/null
  as_postgres touch "$1/standby.signal"
  sync "$1/postgresql.auto.conf" "$1/standby.signal" "$1"
}

swap_in_copy() {
  [ "$copy" != "$folder" ] || return 0
  systemctl stop -- "$unit"
  [ -z "$(ls -A "$folder" 2>/dev/null)" ] || mv -T -- "$folder" "$folder.blackstart-before_$(date -u +%Y%m%d_%H%M%S)"
  mv -T -- "$copy" "$folder"
  sync "$folder/.."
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
