#!/bin/sh
# Copies a standby's data directory from its primary, starts it, and waits until it streams. It can be repeated.
# shellcheck disable=SC2154 # standby.ts sets the variables.
set -e
cd /
bin=/usr/lib/postgresql/$major/bin
marker=$folder.blackstart-stage

as_postgres() {
  runuser -u postgres -- "$@"
}

# The marker shows that what is in the folder is from an interrupted attempt.
make_room() {
  systemctl stop -- "$unit"
  [ ! -e "$marker" ] || rm -rf -- "$folder"
  [ -z "$(ls -A "$folder" 2>/dev/null)" ] || mv -- "$folder" "$folder.blackstart-before_$(date -u +%Y%m%d_%H%M%S)"
  install -d -o postgres -g postgres -m 700 "$folder"
  : >"$marker"
}

# A service file keeps the password out of the arguments.
copy_from_primary() {
  PGSERVICEFILE=$(as_postgres mktemp)
  export PGSERVICEFILE PGCONNECT_TIMEOUT=20
  trap 'rm -f "$PGSERVICEFILE"' EXIT
  printf '%s\n' "$service" | as_postgres tee "$PGSERVICEFILE" >/dev/null
  # A primary that has survived still has the slot.
  [ -z "$slot" ] ||
    as_postgres "$bin/pg_receivewal" --dbname service=primary --no-password --create-slot --if-not-exists --slot "$slot"
  as_postgres "$bin/pg_basebackup" --dbname service=primary --no-password --checkpoint fast ${slot:+--slot "$slot"} --pgdata "$folder"
}

if [ -e "$marker" ] || [ ! -e "$folder/standby.signal" ]; then
  make_room
  copy_from_primary
  printf '%s\n' "$auto_conf" | sed '/^ *archive_mode[ =]/d' | as_postgres tee "$folder/postgresql.auto.conf" >/dev/null
  as_postgres touch "$folder/standby.signal"
  rm "$marker"
fi
systemctl start -- "$unit"
for _ in $(seq 120); do
  state=$(as_postgres "$bin/psql" -XAtw --port "$port" -c 'select status from pg_stat_wal_receiver' postgres) || true
  [ "$state" != streaming ] || exit 0
  sleep 1
done
echo "The standby does not stream from its primary. See the log of $unit." >&2
exit 1
