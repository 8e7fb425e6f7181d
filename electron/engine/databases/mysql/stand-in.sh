#!/bin/sh
# Starts an empty server on a throwaway host. The variables and functions come from sandbox/stand-in.sh.
# shellcheck disable=SC2154
PATH=$PATH:/usr/libexec
exit_if_started
account mysql
mkdir -p /var/lib/mysql /var/log/mysql
chown mysql: /var/lib/mysql /var/log/mysql
if [ "$product" = mariadb ]; then
  mariadb-install-db --user=mysql --datadir=/var/lib/mysql --skip-test-db >/dev/null
else
  mysqld --initialize-insecure --user=mysql --datadir=/var/lib/mysql
fi
start mysql mysqld "$(command -v mariadbd || command -v mysqld) --datadir=/var/lib/mysql" \
  "until $(command -v mariadb-admin || command -v mysqladmin) ping >/dev/null 2>&1; do kill -0 \$MAINPID || exit; sleep 0.1; done" SIGTERM
echo started
