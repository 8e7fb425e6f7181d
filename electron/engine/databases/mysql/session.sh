#!/bin/sh
# Follows log-in.sh. Defines "run", a client with the most privileged login that works, and sets $user.
client=$(command -v mariadb || command -v mysql) || { echo "no database client was found" >&2; exit 1; }
run() { "$client" --user="$user" --connect-timeout=10 --default-character-set=utf8mb4 -BN "$@"; }
user=root
if ! log_in root "$client"; then
  account=$(setting MARIADB_USER MYSQL_USER)
  [ -z "$account" ] || log_in "$account" "$client"
fi
