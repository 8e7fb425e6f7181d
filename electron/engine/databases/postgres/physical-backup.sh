#!/bin/bash
# Recovers a physical backup on the operator's computer. The first argument names one of the functions below.
# FOLDER has the data directory "data".
set -e -o pipefail

fail() {
  printf '%s\n' "$1" >&2
  exit 1
}

# gzip -f passes a file through that is not compressed.
decompress() {
  case $1 in
    *.zst | *.zstd) zstd -dc ;;
    *.lz4) lz4 -dc ;;
    *.snappy) python3 -m snappy -d ;;
    *.xz) xz -dc ;;
    *.bz2) bzip2 -dc ;;
    *) gzip -dcf ;;
  esac < "$1"
}

extract() {
  for file in "$1" "$1".{gz,zst,zstd,lz4,xz,bz2,snappy}; do
    [ ! -e "$file" ] || decompress "$file" | tar -xf - -C "$2"
  done
}

# Takes BACKUP DESTINATION. pg_basebackup writes plain files or tar archives.
unpack_files() {
  if [ -e "$1"/PG_VERSION ]; then
    cp -a "$1"/. "$2"
    return
  fi
  extract "$1"/base.tar "$2"
  extract "$1"/pg_wal.tar "$2"/pg_wal
  [ -e "$2"/PG_VERSION ] || fail 'The folder has neither base.tar nor a data directory.'
}

# Takes BACKUP POSITION, and prints the backup next to it that started there. The label comes first in base.tar.
find_parent() {
  for file in "$1"/../*/{backup_label,base.tar*}; do
    [ -f "$file" ] || continue
    grep -qaF "START WAL LOCATION: $2 " <(decompress "$file" 2> /dev/null | head -c 4096) || continue
    dirname "$file"
    return
  done
  fail "The backup is incremental. Put the backup that started at WAL position $2 next to it."
}

# Takes BACKUP FOLDER. An incremental backup is combined with the earlier ones.
unpack_base_backup() {
  local last=$2/data chain=()
  unpack_files "$1" "$last"
  while position=$(grep -s '^INCREMENTAL FROM LSN' "$last"/backup_label); do
    parent=$(find_parent "$1" "${position##* }")
    last=$2/base-${#chain[@]}
    chain=("$last" "${chain[@]}")
    mkdir "$last"
    unpack_files "$parent" "$last"
  done
  [ ${#chain[@]} -gt 0 ] || return 0
  mv "$2"/data "$2"/increment
  add_server_programs "$2"/increment
  pg_combinebackup --no-manifest -o "$2"/data "${chain[@]}" "$2"/increment
  rm -rf "${chain[@]}" "$2"/increment
}

# Takes a data directory.
add_server_programs() {
  version=$(cat "$1"/PG_VERSION)
  PATH=/usr/lib/postgresql/$version/bin:/usr/pgsql-$version/bin:$PATH
}

# Takes ARCHIVE FOLDER. The archive is copied, because recovery ends without an error at a file that it cannot read.
copy_wal() {
  local LC_ALL=C
  first=$(sed -n 's/^START WAL LOCATION.*(file \(.*\))$/\1/p' "$2"/data/backup_label 2> /dev/null) || true
  mkdir -p "$2"/wal
  find -L "$1" -type f ! -name '*.backup*' ! -name '*.partial*' | while IFS= read -r file; do
    name=$(basename "$file" | grep -oE '^[0-9A-F]{24}|^[0-9A-F]{8}[.]history') || continue
    [[ $name == *.history || ! $name < $first ]] || continue
    decompress "$file" > "$2/wal/$name"
  done
  [ -n "$(ls "$2"/wal)" ] || fail 'The archive has no WAL for this backup.'
  echo "restore_command = 'cp ../wal/%f %p'" >> "$2"/data/postgresql.auto.conf
  touch "$2"/data/recovery.signal
}

# Takes the server's folder in the repository. Barman requires a connection string, but does not use it to recover.
configure_barman() {
  sed 's/%/%%/g' > barman.conf << END
[barman]
barman_user=$(id -un)
barman_home=$PWD
log_file=$PWD/barman.log
[backup]
backup_directory=$1
conninfo=host=/nonexistent
backup_method=postgres
archiver=on
END
}

control_server() {
  runuser -u postgres -- "$pg_ctl" -s -t 86400 -D "$PWD"/data "$@" < /dev/null >&2
}

fail_to_start() {
  tail log >&2
  fail 'The temporary server did not start.'
}

start_server() {
  add_server_programs data
  pg_ctl=$(command -v pg_ctl) || fail "Install the server of PostgreSQL $version."
  trap 'control_server -m immediate stop 2> /dev/null || true' EXIT
  control_server -l log -o "-k $PWD -c config_file=$PWD/server.conf -c hba_file=$PWD/hba.conf" start || fail_to_start
  until pg_isready -q -h "$PWD" -p 5432; do
    control_server status 2> /dev/null || fail_to_start
    sleep 1
  done
}

# Takes FOLDER, and optionally the time at which recovery stops.
replay_wal() {
  chgrp postgres .
  chmod 710 .
  cd "$1"/data
  if [ -L pg_wal ] || [ -s tablespace_map ] || [ -n "$(ls pg_tblspc 2> /dev/null)" ]; then
    fail 'The backup has tablespaces or a linked pg_wal. Restore it as the manual of its tool describes.'
  fi
  rm -rf postmaster.pid standby.signal pg_replslot/*
  # An object store does not keep empty folders.
  mkdir -p pg_{commit_ts,dynshmem,notify,replslot,serial,snapshots,stat,stat_tmp,subtrans,tblspc,twophase}
  mkdir -p pg_logical/{mappings,snapshots} pg_wal/archive_status
  restore_command=$([ ! -e recovery.signal ] || sed -n '/^restore_command/p' postgresql.auto.conf | tail -n 1)
  echo "archive_mode = 'off'" > postgresql.auto.conf
  [ ! -e backup_label ] || touch recovery.signal
  cd ..
  # The backup's own settings could archive into the old backups, or subscribe to another server.
  cat > server.conf << END
listen_addresses = ''
port = 5432
hot_standby = off
autovacuum = off
lc_messages = 'C'
max_prepared_transactions = 200
max_replication_slots = 200
max_logical_replication_workers = 0
restore_command = 'false'
$restore_command
recovery_target_action = promote
recovery_target_time = '${2-}'
END
  echo 'local all all trust' > hba.conf
  chown -hR postgres: .
  chmod 700 . data
  start_server
  control_server -m fast stop
  grep -o 'last completed transaction.*' log || true
  echo 'The WAL is replayed.'
}

# Takes FOLDER ROLE DATABASE. A pg_dump of a later version would write a dump that the target cannot load.
dump_database() {
  cd "$1"
  start_server
  PGDATABASE=$3 pg_dump -Fc -h "$PWD" -p 5432 -U "$2"
  control_server -m fast stop
}

"$@"
