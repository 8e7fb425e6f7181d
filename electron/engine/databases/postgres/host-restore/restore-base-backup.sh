#!/bin/sh
# Restores the relayed files of pg_basebackup or Barman. The folders 0, 1 and so on have a full backup and its increments.
# shellcheck disable=SC2154,SC2034 # common.sh and restore.sh set and read the variables.

# Arguments: the archive and the folder. A link is removed before the next archive could write through it.
extract() {
  mkdir -p "$2"
  { sh "$state/decompress.sh" "$1" || : > "$work/undecompressed"; } | tar -x -i -f - -C "$2" &&
    [ ! -e "$work/undecompressed" ] && find "$2" -type l -delete && rm -r -- "$1"
}

# Arguments: the number of increments, the script that decompresses a file, and the folders that a server requires.
restore_files() {
  increments=$1 required=$3
  printf '%s\n' "$2" > "$state/decompress.sh"
  export RELAYED="$work/store"
  echo "[ -e \"\$RELAYED/wal/\$1\" ] && exec sh $state/decompress.sh \"\$RELAYED/wal/\$1\" > \"\$2\"" > "$state/fetch-wal.sh"
  set --
  for number in $(seq 0 "$increments"); do
    backup=$work/store/$number
    mkdir -p "$backup/pg_wal"
    for archive in "$backup.archives"/*; do
      file=${archive##*/}
      case $file in
        '*') ;;
        pg_wal.tar*) run tar extract "$archive" "$backup/pg_wal" ;;
        [0-9]*) run tar extract "$archive" "$backup/pg_tblspc/${file%%[._]*}" ;;
        *) run tar extract "$archive" "$backup" ;;
      esac
    done
    # shellcheck disable=SC2086 # It has several names.
    (cd "$backup" && mkdir -p $required)
    if [ -e "$backup/backup_manifest" ] && [ -x "$bin/pg_verifybackup" ]; then
      run pg_verifybackup "$bin/pg_verifybackup" --quiet --no-parse-wal "$backup"
    else
      is_checksummed=false
    fi
    set -- "$@" "$backup"
  done
  # The server syncs all files before it replays the WAL.
  if [ "$increments" = 0 ]; then
    run mv mv -T -- "$1" "$new"
  else
    run pg_combinebackup "$bin/pg_combinebackup" --no-sync --no-manifest --output="$new" "$@"
    rm -rf -- "$@"
  fi
  chmod 700 "$new"
}
