#!/bin/sh
# Creates an empty data directory as the package does. Arguments: FOLDER PRODUCT
# The marker shows an interrupted attempt. Somebody may have put data into the folder since, so its content is kept.
marker=$1.blackstart-stage
if [ -e "$marker" ] && [ -n "$(ls -A "$1" 2>/dev/null)" ]; then
  kept=$1.blackstart-before_$(date -u +%Y%m%d_%H%M%S)
  mkdir -m 700 "$kept"
  find "$1/" -mindepth 1 -maxdepth 1 -exec mv -t "$kept" {} +
fi
[ ! -d "$1/mysql" ] || exit 0
install -d -o mysql -g mysql "$1" /run/mysqld
[ -n "$(ls -A "$1")" ] || : >"$marker"
if [ "$2" = mariadb ]; then
  mariadb-install-db --user=mysql --datadir="$1" --skip-test-db --skip-name-resolve >&2
else
  mysqld --initialize-insecure --user=mysql --datadir="$1"
  install -o mysql -m 600 /dev/null "$1/first.sql"
  # The package's log rotation and many dump jobs log in with this file. The password never becomes an argument.
  [ ! -f /etc/mysql/debian.cnf ] || awk -v "q='" '$1 == "password" && $3 ~ /^[A-Za-z0-9]+$/ {
    print "CREATE USER `debian-sys-maint`@localhost IDENTIFIED BY " q $3 q ";"
    print "GRANT ALL ON *.* TO `debian-sys-maint`@localhost WITH GRANT OPTION;"
    exit
  }' /etc/mysql/debian.cnf >"$1/first.sql"
  printf '%s\n' "INSTALL PLUGIN auth_socket SONAME 'auth_socket.so';" \
    'ALTER USER root@localhost IDENTIFIED WITH auth_socket;' 'SHUTDOWN;' >>"$1/first.sql"
  mysqld --user=mysql --datadir="$1" --skip-networking --init-file="$1/first.sql"
  rm "$1/first.sql"
fi
rm -f "$marker"
