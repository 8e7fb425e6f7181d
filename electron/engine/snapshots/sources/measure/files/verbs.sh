#!/bin/sh
# The requests that measure a volume or folder.
# shellcheck disable=SC2154 # read-script.ts and guards.sh set the variables.

# Enters the folder $1, which must be in the scope after its links are resolved.
enter_folder() {
  allow "$1"
  cd -P "$1" || exit
  folder=$PWD
  allow "$folder"
  cd "$folder" || exit
}

# Sets $gently to the prefix that runs a program with a low priority, for at most $1 seconds.
limit_load() {
  number "$1"
  gently="timeout $1 nice -n 19"
  # The idle class would starve on a busy disk.
  if ionice -c 2 -n 7 true 2>/dev/null; then gently="$gently ionice -c 2 -n 7"; fi
}

# Arguments: FOLDER FILE...
# Enters the folder, and refuses a file that is outside the scope. A name must start with ./, so that it is no option.
enter_with_files() {
  top=$1
  shift
  for file; do
    case $file in
      .) ;;
      ./*) allow "$top/${file#./}" ;;
      *) refuse "$file" ;;
    esac
  done
  enter_folder "$top"
  limit_load 100
}

# Arguments: FOLDER SECONDS [SKIPPED_PATTERN]...
# Prints the time, the number of user ids and whether the folder is in memory, then a record for each entry. The error output ends with find's status.
do_tree() {
  allow "$1"
  find / -maxdepth 0 -printf '' 2>/dev/null || exit 69
  if [ -f "$1" ] || is_missing "$1"; then exit 66; fi
  enter_folder "$1"
  limit_load "$2"
  shift 2
  for pattern; do
    shift
    set -- "$@" -o -path "./$pattern"
  done
  ids=$(awk '{ ids += $3 } END { printf "%.0f", ids }' /proc/self/uid_map 2>/dev/null)
  [ "$(stat -f -c %T . 2>/dev/null)" != tmpfs ] || ids="$ids memory"
  printf '%s %s\0' "$(date +%s.%N)" "$ids"
  {
    {
      # A file system that is mounted inside is listed too, because a backup job may stop at it.
      $gently find . -ignore_readdir_race \( -path ./lost+found -o -path './.blackstart-*' "$@" \) -prune \
        -o -printf '%y%d %s %T@ %C@ %U %G %m %P\0' 2>&1 >&4
      echo "$?"
    } | without_deleted | tail -n 2 >&2
  } 4>&1
}

# Arguments: FOLDER FILE...
do_file_times() {
  enter_with_files "$@"
  shift
  $gently stat --printf '%.3W %.3Z %n\0' "$@" 2>/dev/null
}

# Arguments: FOLDER BYTES FILE...
# Prints the SHA-256 of that many bytes at both ends of each file, or with 0, of all its bytes.
do_file_digests() {
  top=$1
  bytes=$2
  number "$bytes"
  shift 2
  enter_with_files "$top" "$@"
  for file; do
    shift
    # A link could lead out of the scope, and a pipe would block.
    if [ -f "$file" ] && [ -r "$file" ] && [ ! -h "$file" ]; then set -- "$@" "$file"; fi
  done
  if [ "$bytes" = 0 ]; then
    $gently sha256sum -z "$@" 2>/dev/null
    return
  fi
  for file; do
    digest=$({
      head -c "$bytes" "$file"
      tail -c "$bytes" "$file"
    } | sha256sum)
    printf '%s  %s\0' "${digest%% *}" "$file"
  done
}

# Arguments: FOLDER FILE...
# Few hosts have getfattr. GNU tar lists the names of attributes too, and reads no content if it writes to /dev/null.
do_file_attributes() {
  enter_with_files "$@"
  shift
  $gently tar -cvvv -f /dev/null --xattrs --xattrs-include='*' --no-recursion --no-unquote --hard-dereference \
    --numeric-owner --quoting-style=c "$@" 2>/dev/null
}
