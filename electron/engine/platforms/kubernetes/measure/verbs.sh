#!/bin/sh
# The requests that run in a container. They work with BusyBox, as any user, and create no file.
# They avoid timeout, because BusyBox leaves its watcher to the container's first process, which may never reap it.
# shellcheck disable=SC2154 # The read script's other parts set the variables.

# No path contains two slashes in a row, so they end a record whatever its name is.
record='%f %s %u %g %Y %y %Z %z %.3W %n//'

# Sets $gently to the prefix that runs a program with a low priority.
lower_priority() {
  gently=
  if nice -n 19 true 2>/dev/null; then gently='nice -n 19'; fi
  if ionice -c 2 -n 7 true 2>/dev/null; then gently="$gently ionice -c 2 -n 7"; fi
}

# Prints the missing programs, or else the time, the user and the groups.
do_claim_reader() {
  for program in date id find xargs stat grep head tail sha256sum; do
    command -v "$program" >/dev/null || set -- "$@" "$program"
  done
  if [ $# -gt 0 ]; then
    echo "$*"
    exit 69
  fi
  echo "$(date +%s) $(id -u) $(id -G)"
}

# Arguments: PATH SECONDS [SKIPPED_PATTERN]...
# As in the verb tree, the error output ends with a status, which is 124 if the time ran out.
do_claim_tree() {
  allow "$1"
  number "$2"
  top=$1
  deadline=$(($(date +%s) + $2))
  shift 2
  for pattern; do
    shift
    set -- "$@" -path "$pattern" -prune -o
  done
  lower_priority
  # shellcheck disable=SC2016 # The inner shell expands these.
  batch='[ "$(date +%s)" -lt "$0" ] || exit 255; stat -c "$@"; [ $? -le 1 ]'
  stat -L -c "$record" "$top" || exit
  {
    {
      {
        $gently find -H "$top" -mindepth 1 "$@" -print0
        [ $? -le 1 ] || echo 'find was stopped' >&2
      } | $gently xargs -0 -r sh -c "$batch" "$deadline" "$record" >&4
      status=$?
      # Only with the status 1 does a message show that something was left out.
      echo $((status == 0 ? 1 : status))
    } 2>&1 | without_deleted | tail -n 2 >&2
  } 4>&1
}

# Arguments: BYTES FILE...
# Prints the SHA-256 of that many bytes at both ends of each file, or with 0, of all its bytes. The file's record follows,
# and shows whether it was written to meanwhile.
do_claim_digests() {
  number "$1"
  bytes=$1
  shift
  for file; do
    allow "$file"
    # A pipe would block.
    if [ ! -f "$file" ] || [ ! -r "$file" ] || [ -h "$file" ]; then continue; fi
    if [ "$bytes" = 0 ]; then
      digest=$(sha256sum <"$file")
    else
      digest=$({
        head -c "$bytes" "$file"
        tail -c "$bytes" "$file"
      } | sha256sum)
    fi
    stat -c "${digest%% *} $record" "$file"
  done
}

# Arguments: DATABASE_ENGINE
do_read_server() {
  reader "$1"
  sh -c "$script" sh
}

# Arguments: DATABASE_ENGINE SERVER_ARGUMENTS DATABASE...
do_measure_server() {
  measurer "$1"
  export BLACKSTART_COMMAND="$2"
  shift 2
  sh -c "$script" sh "$@"
}
