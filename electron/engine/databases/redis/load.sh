#!/bin/sh
# Replaces the server's keys with the snapshot on stdin. Arguments: the names of the staging folder and of the kept data.
# A staging server loads the snapshot first, and the real one then replicates it. That works with every kind of
# persistence, because the server rewrites its own files. The client exits with 0 after an error, so replies are compared.
set -e
umask 077
new=$1 kept=$2 pid='' is_replica=''

fail() {
  echo "$1" >&2
  exit 1
}
live() {
  $BLACKSTART_CLIENT "$@"
}
staging() {
  REDISCLI_AUTH=$secret "${BLACKSTART_CLIENT%% *}" -p "$port" "$@"
}
must() {
  reply=$(live "$@")
  case $reply in OK*) ;; *) fail "The server refused $*: ${reply%%, with args*}" ;; esac
}
config() {
  live config get "$1" | sed -n 2p
}
info() {
  live info | tr -d '\r' | sed -n "s/^$1://p"
}
# Keys with a time to live can expire at any moment, so only the others are compared.
lasting_keys() {
  "$1" info keyspace | awk -F '[:=,]' '/^db/ && $3 > $5 { printf "%s=%d ", $1, $3 - $5 }'
}
wait_for_writes() {
  while info '\(rdb_bgsave_in_progress\|aof_rewrite_in_progress\|aof_rewrite_scheduled\)' | grep -q 1; do sleep 0.2; done
}
detach() {
  is_replica=''
  must slaveof no one
  printf %s "$master_password" | must -x config set masterauth
}
clean_up() {
  [ -z "$pid" ] || kill -9 "$pid" 2>/dev/null || true
  rm -rf "$work"
  [ -z "$is_replica" ] || detach
}

folder=$(config dir)
[ -d "$folder" ] || fail 'The server did not name its data directory. Allow the command CONFIG.'
case $(info master_host) in '' | 127.0.0.1) ;; *) fail 'The server is a replica. Restore its master instead.' ;; esac
programs='redis-server valkey-server keydb-server'
[ -z "$(info valkey_version)" ] || programs="valkey-server $programs"
for name in $programs ''; do
  [ -n "$name" ] || fail 'redis-server was not found.'
  program=$(command -v "$name") && break
done

work=$folder/.blackstart-$new
trap clean_up EXIT
trap 'exit 1' HUP INT TERM PIPE
rm -rf "$work"
mkdir "$work"
cat >"$work/dump.rdb"
[ -s "$work/dump.rdb" ] || fail 'The snapshot is empty.'

secret=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
{
  printf '%s\n' 'bind 127.0.0.1' "requirepass $secret" 'save ""' 'repl-diskless-sync no' "databases $(config databases)"
  live module list | sed -n 's|^/.*\.so$|loadmodule &|p'
} >"$work/staging.conf"
port=$((20000 + $$ % 10000))
: >"$work/log"
until grep -qi 'ready to accept' "$work/log"; do
  if [ -z "$pid" ] || grep -q 'in use' "$work/log"; then
    port=$((port + 1))
    : >"$work/log"
    "$program" "$work/staging.conf" --dir "$work" --port "$port" </dev/null >>"$work/log" 2>&1 &
    pid=$!
  elif ! kill -0 "$pid" 2>/dev/null && ! grep -q 'in use' "$work/log"; then
    # The log can contain the names of keys.
    fail 'The staging server did not load the snapshot. It is truncated or from a later version, or memory is short.'
  fi
  sleep 0.2
done
expected=$(lasting_keys staging)

previous=nothing
if live info keyspace | grep -q '^db'; then
  wait_for_writes
  must save
  previous=$folder/$kept.rdb
  cp -p "$folder/$(config dbfilename)" "$previous"
fi

master_password=$(config masterauth)
is_replica=yes
printf %s "$secret" | must -x config set masterauth
must slaveof 127.0.0.1 "$port"
idle=0
until [ "$(info master_link_status)" = up ]; do
  staging info replication | grep -q '^slave0:' || idle=$((idle + 1))
  [ "$idle" -lt 150 ] || fail "The server did not replicate the staging server. Check the server's log."
  sleep 0.2
done
detach

wait_for_writes
[ "$(info aof_last_bgrewrite_status)" = ok ] || fail "The server could not write its append-only file. Check the server's log."
must save
found=$(lasting_keys live)
[ "$found" = "$expected" ] || fail "The server has these keys without an expiry: ${found:-none}. The backup has: $expected"
echo "Keys without an expiry, as in the backup: ${found:-none}"
echo "Kept: $previous"
