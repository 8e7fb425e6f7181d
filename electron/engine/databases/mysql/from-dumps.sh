#!/bin/sh
# The functions that `PackagedServer.fromDumps` documents.

list_absent() {
  [ -x /usr/sbin/mysqld ] || [ -x /usr/sbin/mariadbd ] || return 0
  find /etc/systemd/system -path '*.wants/*' \( -name 'mysql*' -o -name 'mariadb*' \) | grep -q . || return 0
  folder=$(my_print_defaults mysqld server mariadb mariadbd | sed -n 's/^--datadir=//p' | tail -n 1)
  folder=${folder:-/var/lib/mysql}
  product=mysql
  [ ! -x /usr/sbin/mariadbd ] || product=mariadb
  [ -d "$folder/mysql" ] || echo "$product 0 ${folder%/}"
}

run_sql() {
  "$(command -v mariadb || command -v mysql)" --no-defaults --max-allowed-packet=1G -BN "$@"
}

load_dump() {
  if unpack "$1" | head -c 100000 | grep -aq '^CREATE DATABASE'; then
    unpack "$1" | run_sql
    return
  fi
  name=$(unpack "$1" | head -n 10 | sed -n 's/^-- Host: .*Database: //p')
  run_sql -e "CREATE DATABASE IF NOT EXISTS \`${name:-$2}\`"
  unpack "$1" | run_sql "${name:-$2}"
}

list_databases() {
  run_sql -e 'SHOW DATABASES' | sed -E '/^(mysql|sys|(information|performance)_schema)$/d'
}

list_accounts() {
  run_sql -e 'FLUSH PRIVILEGES; SELECT user FROM mysql.user' |
    sed -E '/^(|root|PUBLIC|debian-sys-maint|mysql|(mariadb|mysql)\..*)$/d'
}

admit_local_accounts() {
  :
}
