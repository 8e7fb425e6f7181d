#!/bin/sh
# The requests that read a database file without opening it as a database. SUFFIX selects a companion, such as its log.
# shellcheck disable=SC2154 # verbs.ts sets the variable.

# Sets $file. A companion is next to the real file, even if the database is reached through a link.
database_file() {
  allow "$1"
  file=$(readlink -f "$1") || file=$1
  file=$file$2
  allow "$file"
  [ ! -h "$file" ] || refuse "$file"
  [ ! -f "$file" ] || return 0
  [ -e "$file" ] || is_missing "$file" || {
    echo "$file cannot be examined" >&2
    exit 1
  }
  exit "$no_database_status"
}

# Arguments: PATH SUFFIX
do_database_stat() {
  database_file "$1" "$2"
  changed='%Z %z'
  # A reader that runs as root sets the owner of the log, and with it the ctime.
  [ -z "$2" ] || changed='%Y %y'
  [ -r "$file" ] && stat -c "file %s $changed ." "$file"
}

# Arguments: PATH SUFFIX BLOCK_BYTES BLOCK...
do_database_blocks() {
  database_file "$1" "$2"
  number "$3"
  [ "$3" -le 4194304 ] || refuse "$3"
  block_bytes=$3
  shift 3
  for block; do
    number "$block"
    dd if="$file" bs="$block_bytes" skip="$block" count=1 2>/dev/null || exit
  done
}
