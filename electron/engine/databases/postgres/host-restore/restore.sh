#!/bin/sh
# Restores the data files into the work folder, replays the WAL, and writes the result.
# Arguments: the id of the restore point, the route, the timeline or an empty string, the setting at which recovery stops
# or an empty string, and the text of replay-wal.sh. The format's script precedes this one. Its function
# `restore_files` gets the other arguments, and writes the command that fetches a WAL file to fetch-wal.sh.
# shellcheck disable=SC2154 # common.sh sets the variables.
point=$1 route=$2 timeline=${3:-current} stop=$4 replay_wal=$5
shift 5
is_checksummed=true

fail() {
  echo "Failure: $*" > "$state/result"
  exit
}

# Arguments: a name for the program, and its command.
run() {
  name=$1
  shift
  "$@" > "$state/errors" 2>&1 || fail "$(describe_error "$name" "$state/errors")"
}

# Production's paths would come from the backup, and only root could create most of them.
tablespaces=$data.tablespaces_$(date -u +%Y%m%d_%H%M%S)
[ -w "${data%/*}" ] || tablespaces=$HOME/${tablespaces##*/}
ln -s "$tablespaces" "$work/tablespaces"

# PostgreSQL requires links in pg_tblspc.
move_tablespaces() {
  for folder in "$new"/pg_tblspc/*; do
    if [ -L "$folder" ] || [ ! -d "$folder" ]; then continue; fi
    run mkdir mkdir -p "$tablespaces"
    run mv mv -T -- "$folder" "$tablespaces/${folder##*/}"
    run ln ln -s "$tablespaces/${folder##*/}" "$folder"
  done
}

restore_files "$@"
[ -z "$(find "$new" -type l ! -lname "$tablespaces/*")" ] || fail 'the backup has symbolic links. Select another restore point'
move_tablespaces

# The backup's configuration is never used, nor the state of the old server's processes and standbys.
cd "$new" || fail 'the backup has no data directory. Select another restore point'
rm -rf -- ./*.conf conf.d ./*.signal postmaster.* tablespace_map backup_manifest pg_replslot/* blackstart-restore
for file in "$data"/*.conf "$data"/conf.d "$data"/*.crt "$data"/*.key; do
  [ ! -e "$file" ] || run cp cp -a -- "$file" .
done

mkdir -p "$work/fetched"
cd / || exit
printf '%s\n' "$replay_wal" > "$state/replay-wal.sh"
if ! start_server sh "$state/replay-wal.sh" start "$new" "$work/fetched" "$bin/pg_waldump" "$timeline" "$stop"; then
  ! grep -qx 'the WAL creates a tablespace' "$state/log" ||
    fail 'the WAL creates a tablespace. Select a later base backup, or a time before that'
  fail "$(describe_error 'the replay' "$state/log")"
fi
oids=$(PGHOST=$state query postgres -c 'SELECT oid FROM pg_tablespace WHERE oid >= 16384')
stop_server || fail "$(describe_error 'the shutdown' "$state/log")"

# The relay only sends files, so it leaves out an empty tablespace.
for oid in $oids; do
  catalog=$("$bin/pg_controldata" "$new" | sed -n 's/^Catalog version number: *//p')
  run mkdir mkdir -p "$new/pg_tblspc/$oid/PG_${major}_$catalog"
done
move_tablespaces
if [ "$is_checksummed" != true ] && "$bin/pg_controldata" "$new" | grep -q '^Data page checksum version: *[1-9]'; then
  run pg_checksums "$bin/pg_checksums" --check -D "$new"
fi

# With archiving off, the server has not queued the history of its new timeline. Later restores need it.
history=$(find "$new/pg_wal" -maxdepth 1 -name '*.history' | sort | tail -n 1)
[ -z "$history" ] || : > "$new/pg_wal/archive_status/${history##*/}.ready"
rm -rf "${work:?}/store" "$work/fetched"
{
  echo "Route: $route"
  [ -z "$oids" ] || echo "Tablespaces: $tablespaces"
  sh "$state/replay-wal.sh" report < "$state/log"
  echo "Point: $point"
} > "$state/result.new"
mv "$state/result.new" "$state/result"
