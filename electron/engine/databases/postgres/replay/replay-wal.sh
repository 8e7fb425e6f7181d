#!/bin/sh
# Replays archived WAL on restored data files, on the laptop and on a host. The first argument names a function.
# fetch-wal.sh is beside this file. It takes the name of a WAL file and a destination, and fails if there is no such file.
PATH=$PATH:/usr/bin:/bin

# Becomes the server, which accepts connections once the replay has ended. Arguments: the data directory, an empty
# folder, pg_waldump, the timeline, the setting at which the replay stops or an empty string, and the server's command.
start() {
  data=$1 timeline=$4 stop=$5
  export REPLAY_SCRIPT="$0" REPLAY_FETCHED="$2" REPLAY_WALDUMP="$3"
  shift 5
  # A timeline can only be named if it has a history file, which the backup's own may lack.
  ! grep -qsx "START TIMELINE: $timeline" "$data/backup_label" "$data/backup_label.old" || timeline=current
  # shellcheck disable=SC2016 # The server's shell expands it.
  restore_command='/bin/sh "$REPLAY_SCRIPT" fetch %f %p'
  if [ "$(cut -d . -f 1 "$data/PG_VERSION")" -lt 12 ]; then
    write_recovery_conf > "$data/recovery.conf" || exit
    exec "$@"
  fi
  : > "$data/recovery.signal"
  [ -z "$stop" ] || set -- "$@" -c "$stop" -c recovery_target_action=promote
  exec "$@" -c restore_command="$restore_command" -c recovery_target_timeline="$timeline" -c recovery_min_apply_delay=0
}

# Before version 12, `current` is the default and cannot be written.
write_recovery_conf() {
  echo "restore_command = '$restore_command'"
  [ "$timeline" = current ] || echo "recovery_target_timeline = '$timeline'"
  [ -z "$stop" ] || printf "%s = '%s'\nrecovery_target_action = promote\n" "${stop%%=*}" "${stop#*=}"
}

# Arguments: the WAL file and its destination. A replayed CREATE TABLESPACE would write to the source server's path.
fetch() {
  file=$REPLAY_FETCHED/$1
  echo "recovery asks for $1" >&2
  /bin/sh "${0%/*}/fetch-wal.sh" "$1" "$file" || exit 1
  if "$REPLAY_WALDUMP" -r Tablespace "$file" 2> /dev/null | grep -q 'desc: CREATE'; then
    echo 'the WAL creates a tablespace' >&2
    # PostgreSQL treats an exit status above 125 as fatal.
    exit 126
  fi
  exec mv "$file" "$2"
}

# Prints how the replay has ended, from the server's log on stdin. replay-report.ts reads that.
report() {
  sed -n \
    -e 's/^recovery asks for \([0-9A-F]\{24\}\)$/Requested: \1/p' \
    -e 's/.*LOG: *recovery stopping .*/Stopped: true/p' \
    -e 's/.*LOG: *redo done at \([0-9A-F]*\/[0-9A-F]*\).*/Reached: \1/p' \
    -e 's/.*LOG: *last completed transaction was at log time \([0-9-]*\) \([0-9:.]*\)+00$/Commit: \1T\2Z/p' |
    sort -r | sort -s -u -k 1,1
}

"$@"
