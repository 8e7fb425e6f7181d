#!/bin/sh
# Follows stop-work.sh, and precedes the scripts that run as postgres. Arguments: the state folder and the server's port.
# An obstacle is reported with exit status 0, so that any other status means that the target or the link has failed. Its
# text is the cause as a clause, and then the fix as a command.
state=$1
export PGPORT="$2" LC_ALL=C PGCLIENTENCODING=UTF8 PGOPTIONS='-c search_path=pg_catalog -c statement_timeout=0'
export PGBACKREST_LOCK_PATH="$state/locks" PGBACKREST_SPOOL_PATH="$state/spool"
shift 2
umask 077

unable() {
  echo "Unable: $*"
  exit 0
}

# Arguments: a database, and the options of psql. As an option, a name with = would be a connection string.
# Debian's psql is a Perl script that takes ten times as long to start as the server's own.
query() {
  database=$1
  shift
  PGDATABASE=$database "${bin:+$bin/}psql" -XAtqw -v ON_ERROR_STOP=1 "$@"
}

# The data directory can be a mount point, so only a folder inside it is sure to be on its file system.
read_paths() {
  { read -r data && read -r bin && read -r config && read -r major; } 2> /dev/null < "$state/paths"
  work=${data:-$state}/blackstart-restore
  new=$work/data
}
read_paths

# Waits for a running restore. Whatever still uses the work folder then has lost its parent, or belongs to another run.
lock() {
  exec 9> "$state/lock"
  until flock -w 2 9; do
    du -sb "$new" 2> /dev/null | sed 's/^\([0-9]*\).*/Bytes: \1/'
  done
  stop_work "$work" || unable "an earlier restore still uses $work. Stop its programs"
}

# Once the swap has begun, the restored tablespaces belong to the server.
remove_work() {
  [ -e "$work/emptied" ] || [ ! -L "$work/tablespaces" ] || rm -rf "$(readlink "$work/tablespaces")"
  rm -rf "$work" "$state/result"
}

no_answer() {
  unable 'its server does not answer. Start it'
}

# The swap replaces the whole data directory. That is only allowed if it has no tables, or this run has restored it.
is_disposable() {
  [ ! -e "$state/swapped" ] || return 0
  query postgres -c 'SELECT datname FROM pg_database WHERE datallowconn' > "$state/databases" || no_answer
  while IFS= read -r name; do
    tables=$(query "$name" -c "SELECT count(*) FROM pg_class c WHERE relkind IN ('r', 'p') AND oid >= 16384
      AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = c.oid AND deptype = 'e')" < /dev/null) || no_answer
    [ "$tables" = 0 ] || return 1
  done < "$state/databases"
}

# The restored server would write to production's archive before its release.
require_no_archiving() {
  mode=$(query postgres -c 'SHOW archive_mode') || no_answer
  [ "$mode" = off ] || unable 'its server archives WAL. Set archive_mode to off and restart it'
}

# Starts a server on the restored files, with the target's configuration. It has no network, runs no jobs and no
# subscriptions, and never reaches an archive. Returns 1 if it exits before it accepts connections.
# Arguments: optionally, a command that becomes the server.
start_server() {
  echo 'local all postgres trust' > "$state/hba.conf"
  : > "$state/ident.conf"
  rm -f "$new/postmaster.pid"
  set -- "$@" "$bin/postgres" -D "$new"
  [ "$major" -ge 15 ] || set -- "$@" -c stats_temp_directory=pg_stat_tmp
  BLACKSTART_WORK=$work: "$@" \
    -c config_file="$config" -c data_directory="$new" -c external_pid_file="$state/pid" \
    -c hba_file="$state/hba.conf" -c ident_file="$state/ident.conf" -c ssl=off -c huge_pages=off \
    -c listen_addresses= -c unix_socket_directories="$state" -c port="$PGPORT" \
    -c archive_mode=off -c archive_cleanup_command= -c recovery_end_command= -c synchronous_standby_names= \
    -c hot_standby=off -c autovacuum=off -c max_worker_processes=0 -c max_logical_replication_workers=0 \
    -c logging_collector=off -c log_destination=stderr -c log_min_messages=warning -c log_line_prefix= \
    -c log_error_verbosity=default -c lc_messages=C -c timezone=UTC < /dev/null > "$state/log" 2>&1 9>&- &
  server=$!
  trap stop_server EXIT
  trap exit HUP INT PIPE TERM
  until grep -qs '^ready' "$new/postmaster.pid"; do
    kill -0 "$server" 2> /dev/null || return 1
    sleep 0.02
  done
}

stop_server() {
  trap - EXIT
  kill -INT "$server" 2> /dev/null && wait "$server"
}

# Arguments: what has failed, and the file with its messages.
describe_error() {
  message=$(grep -E -m 1 'ERROR|FATAL|PANIC|error:' "$2" || grep . "$2" | tail -n 1)
  case $message in
    *'No space left'* | *'quota exceeded'*) fix="Free up space for $data" ;;
    *locale* | *LC_COLLATE* | *LC_CTYPE*) fix="Install production's locales" ;;
    *) fix='Correct the target, or test the backup and select another restore point if it fails' ;;
  esac
  printf '%s failed (%.300s). %s\n' "$1" "${message:-it was stopped}" "$fix"
}
