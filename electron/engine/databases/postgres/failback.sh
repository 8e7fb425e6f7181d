#!/bin/sh
# The steps of a failback, each for one of the two servers. They follow standby.sh, and can be repeated.
# shellcheck disable=SC2154 # failback.ts sets the variables.
STALLED_SECONDS=60

answer() {
  printf 'blackstart-answer %s\n' "$1"
}

fail() {
  echo "$1" >&2
  exit 1
}

read_control() {
  as_postgres env LC_ALL=C "$bin/pg_controldata" "$folder" | sed -n "s/^$1: *//p"
}

# Only pg_ctl's status 3 proves that no server runs. One that merely does not answer may still be a primary.
read_role() {
  status=0
  as_postgres "$bin/pg_ctl" status --pgdata "$folder" >/dev/null 2>&1 || status=$?
  if [ "$status" = 3 ]; then
    answer stopped
    return
  fi
  role=$(sql "select case when pg_is_in_recovery() then 'standby' else 'primary' end")
  answer "$role"
}

# A promotion leaves these settings in place.
read_replication() {
  settings=$(sql "select json_build_object('conninfo', current_setting('primary_conninfo'), 'slot', current_setting('primary_slot_name'))")
  answer "$settings"
}

# Answers this server's own address on the way to the other one.
read_address() {
  route=$(ip -o route get "$other")
  answer "$(printf '%s\n' "$route" | sed 's/.* src \([^ ]*\).*/\1/')"
}

try_replication() {
  write_service_file
  as_postgres "$bin/psql" -XAtw -c IDENTIFY_SYSTEM 'service=primary replication=true' >/dev/null
}

# Prints the settings of the data directory in the argument, with the new primary in place of the earlier one.
print_settings() {
  [ ! -f "$1/postgresql.auto.conf" ] || sed '/^ *primary_\(conninfo\|slot_name\)[ =]/d' "$1/postgresql.auto.conf"
  printf '%s\n' "$primary_settings"
}

print_last_kept() {
  printf '%s\n' "$folder".blackstart-before_* | sed '/\*$/d' | tail -n 1
}

# The old data is kept, because it may have the only copy of the last rows. Answers its folder.
seed() {
  systemctl stop -- "$unit"
  try_replication
  copy_from_primary
  # An interrupted swap has already moved the settings aside.
  earlier=$folder
  [ -d "$earlier" ] || earlier=$(print_last_kept)
  configure_standby "$copy" "$(print_settings "$earlier")"
  swap_in_copy
  start_standby
  answer "$(print_last_kept)"
}

# Answers the rows of the query from all databases, as a JSON array. Each row is a JSON value.
query_databases() {
  ids=$(sql 'select oid from pg_database where datallowconn and datconnlimit <> -2')
  rows=
  for id in $ids; do
    database=$(sql "select datname from pg_database where oid = $id")
    own=$(printf '%s\n' "$query" |
      as_postgres env PGDATABASE="$database" "$bin/psql" -XAtqw -v ON_ERROR_STOP=1 --port "$port")
    rows=$(printf '%s\n%s' "$rows" "$own")
  done
  answer "[$(printf '%s\n' "$rows" | sed '/^$/d' | paste -sd,)]"
}

write_checkpoint() {
  location=$(sql 'checkpoint; select checkpoint_lsn from pg_control_checkpoint()')
  answer "$location"
}

# On a standby, CHECKPOINT adopts the latest one that it has replayed. A higher position would also pass a diverged server.
await_checkpoint() {
  stalled=0
  position=
  until [ "$(sql "checkpoint; select checkpoint_lsn = '$checkpoint' from pg_control_checkpoint()")" = t ]; do
    earlier=$position
    position=$(sql 'select pg_last_wal_replay_lsn()')
    is_past=$(sql "select checkpoint_lsn > '$checkpoint' from pg_control_checkpoint()")
    [ "$is_past" = f ] || fail "Its latest checkpoint is not the primary's."
    [ "$position" = "$earlier" ] || stalled=0
    stalled=$((stalled + 1))
    [ "$stalled" -le "$STALLED_SECONDS" ] || fail "It has replayed nothing for $STALLED_SECONDS seconds."
    sleep 1
  done
}

# A base backup has no slots, so the one that the other server uses is gone.
create_slot() {
  [ -z "$slot" ] ||
    sql "select pg_create_physical_replication_slot('$slot', true) where '$slot' not in (select slot_name from pg_replication_slots)"
}

# From here on, it can only start as a standby. A clean shutdown sends all of its WAL, and ends with a checkpoint.
fence() {
  configure_standby "$folder" "$(print_settings "$folder")"
  systemctl stop -- "$unit"
}

read_last_checkpoint() {
  state=$(read_control 'Database cluster state')
  [ "$state" = 'shut down' ] || fail "Its state is \"$state\", not \"shut down\"."
  answer "$(read_control 'Latest checkpoint location')"
}

unfence() {
  systemctl stop -- "$unit"
  rm -f "$folder/standby.signal"
  systemctl start -- "$unit"
}

promote() {
  [ "$(sql 'select pg_promote(true, 600)')" = t ] || fail 'The promotion has not finished after 10 minutes.'
}

# An unused slot would keep the WAL until the disk is full.
follow() {
  [ -e "$folder/standby.signal" ] || fail 'It was not stopped by a failback, so its data may have diverged.'
  start_standby
  sql "select pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name = '$slot'"
}

finish_primary() {
  sql 'alter system reset primary_conninfo'
  sql 'alter system reset primary_slot_name'
  sql 'set synchronous_commit = local; select pg_reload_conf(), txid_current()'
}
