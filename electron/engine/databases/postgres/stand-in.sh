#!/bin/sh
# Starts an empty server on a throwaway host. The variables and functions come from sandbox/stand-in.sh.
# shellcheck disable=SC2154
config=${config:-/etc/postgresql/postgresql.conf}
data=$disk/postgres-$(printf %s "$unit" | cksum | cut -d ' ' -f 1)
for bin in "$programs" "/usr/lib/postgresql/$major/bin" "/usr/pgsql-$major/bin" ''; do
  if [ -z "$bin" ]; then
    echo lacks server
    exit
  fi
  if [ -x "$bin/psql" ] && "$bin/postgres" --version 2>/dev/null | grep -q ") ${major}[^0-9]"; then break; fi
done
for name; do
  for share in "$bin/../share" "$bin/../share/postgresql" "/usr/share/postgresql/$major" /usr/share/pgsql; do
    [ ! -e "$share/extension/$name.control" ] || continue 2
  done
  echo "lacks extension $name"
  exit
done

exit_if_started
account postgres
for name in psql pg_restore pg_dump pg_isready; do
  ln -sf "$bin/$name" /usr/local/bin
done
folder=$(dirname "$config")
mkdir -p "$folder" "$data"
chown postgres: "$data"
locale=$(locale -a | grep -im 1 '^C\.utf' || echo C)
runuser -u postgres -- "$bin/initdb" --no-sync --auth-local=peer --auth-host=md5 --encoding=UTF8 --locale="$locale" "$data" >/dev/null
cp -p "$data"/pg_hba.conf "$data"/pg_ident.conf "$data"/postgresql.conf "$folder"
printf '%s\n' "data_directory = '$data'" "unix_socket_directories = '/run/postgresql, /tmp'" 'fsync = off' >>"$config"
if openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=sandbox \
  -keyout "$data/server.key" -out "$data/server.crt" 2>/dev/null; then
  chown postgres: "$data"/server.*
  echo 'ssl = on' >>"$config"
fi

printf '%s\n' '[Unit]' "Wants=$unit" "After=$unit" '[Service]' 'Type=oneshot' 'RemainAfterExit=yes' 'ExecStart=/bin/true' \
  >/etc/systemd/system/postgresql.service
start postgres postgresql "$bin/postgres -D $folder" \
  "until grep -qs ^ready $data/postmaster.pid; do kill -0 \$MAINPID || exit; sleep 0.05; done" SIGINT
echo started
