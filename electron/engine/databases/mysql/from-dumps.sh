#!/bin/sh
# The functions that `PackagedServer.fromDumps` documents.
# shellcheck disable=SC2016 # The dollar signs are for awk.

# Runs an awk program on the dump. The body of a routine can contain any text, so it is no statement.
read_dump() {
  awk '
    { head = substr($0, 1, 300); sub(/\r$/, "", head) }
    head ~ /^DELIMITER / { in_routine = head != "DELIMITER ;" }
    { statement = in_routine ? "" : head }
    toupper(statement) ~ /^USE .*;$/ {
      database = substr(statement, 5, length(statement) - 5)
      gsub(/^`|`$/, "", database)
      gsub(/``/, "`", database)
    }
    '"$1"
}

list_absent() {
  [ -x /usr/sbin/mysqld ] || [ -x /usr/sbin/mariadbd ] || return 0
  find /etc/systemd/system -path '*.wants/*' \( -name 'mysql*' -o -name 'mariadb*' \) | grep -q . || return 0
  folder=$(my_print_defaults mysqld server mariadb mariadbd | sed -n 's/^--datadir=//p' | tail -n 1)
  folder=${folder:-/var/lib/mysql}
  product=mysql
  [ ! -x /usr/sbin/mariadbd ] || product=mariadb
  [ -d "$folder/mysql" ] || echo "$product 0 ${folder%/}"
}

run_client() {
  shift
  "$(command -v mariadb || command -v mysql)" --no-defaults "$@"
}

run_sql() {
  run_client mysql --max-allowed-packet=1G -BN "$@"
}

run_definitions() {
  run_sql mysql
}

# The accounts are rows of the database mysql. They only take effect in list_accounts, because they may lock root out.
outline_dump() {
  unpack "$1" | NAME=$2 read_dump '
    BEGIN { database = ENVIRON["NAME"] }
    NR < 10 && match(statement, /^-- Host: .*Database: /) { database = substr(statement, RLENGTH + 1) }
    statement ~ /^CREATE TABLE / { tables[database]++; has_started = 1 }
    statement ~ /^(INSERT|REPLACE|LOCK TABLES) / { has_data[database] = 1 }
    statement ~ /^(\/\*! *)?FLUSH |^(\/\*![0-9]+ )?DROP DATABASE / { next }
    statement ~ /^CREATE DATABASE .*;$/ && match(statement, /`.*`/) {
      name = substr(statement, RSTART, RLENGTH)
      if (name !~ /^`(mysql|sys)`$/) print "DROP DATABASE IF EXISTS " name ";\n" $0
      next
    }
    statement ~ /^CREATE (USER|ROLE) / && !/ IF NOT EXISTS / { sub(/USER|ROLE/, "& IF NOT EXISTS") }
    database == "mysql" || statement ~ /^(CREATE USER|CREATE ROLE|GRANT) / || (!has_started && /^\/\*M?![0-9]+ SET .*;$/)
    END {
      for (name in tables)
        if (name !~ /^(mysql|sys|(information|performance)_schema)$/) print tables[name], has_data[name] + 0, name | "cat >&3"
    }'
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
