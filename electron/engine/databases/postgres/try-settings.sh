#!/bin/sh
# Adds settings to postgresql.auto.conf, but only those with which a throwaway server starts and accepts a login. A
# container whose server does not start could not be entered to undo them.
# The server runs this in its data directory. $1 is its program folder. The input has its current settings, an empty line,
# and the new settings.
bin=$1
data=$PWD
# The server removes such a folder at its next start, in case this script is killed.
trial=$data/base/pgsql_tmp/pgsql_tmp_settings
rm -rf "$trial"
mkdir -p "$trial" && cd "$trial" || exit
trap 'rm -rf "$trial"' EXIT
cat >input
sed '/^$/,$d' input >current
sed -n '/^$/,$p' input | grep . >wanted
exec >/dev/null 2>&1

# initdb needs a name for its uid. The official images provide nss_wrapper for an arbitrary one.
if ! id -un; then
  echo "postgres:x:$(id -u):$(id -g)::/:/bin/false" >passwd
  echo "postgres:x:$(id -g):" >group
  export LD_PRELOAD=libnss_wrapper.so NSS_WRAPPER_PASSWD="$trial/passwd" NSS_WRAPPER_GROUP="$trial/group"
fi
"$bin/initdb" -N --auth=trust --username=postgres --encoding=UTF8 --locale=C cluster || exit
cd cluster || exit

# The folder's real path can be too long for a socket.
export PGHOST=/proc/self/cwd PGPORT=5432 PGUSER=postgres PGDATA="$PWD"
starts_with() {
  cat ../current "$@" >postgresql.auto.conf
  "$bin/pg_ctl" start -w -o "-F -h '' -k $PGHOST -c archive_mode=off" && "$bin/psql" -Xwc '' postgres
  status=$?
  "$bin/pg_ctl" stop -w -m immediate
  return "$status"
} </dev/null

if starts_with ../wanted; then
  cat ../wanted >>"$data/postgresql.auto.conf"
  exit
fi
starts_with || : >../current
: >accepted
while read -r line; do
  printf '%s\n' "$line" >candidate
  if starts_with accepted candidate; then cat candidate >>accepted; fi
done <../wanted
cat accepted >>"$data/postgresql.auto.conf"
