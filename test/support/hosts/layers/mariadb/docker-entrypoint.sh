#!/bin/bash
# Implements the documented interface of the official MariaDB image.
set -eo pipefail
[[ $1 != -* ]] || set -- mariadbd "$@"
[[ $1 =~ ^(mariadbd|mysqld)$ && ! " $* " =~ \ (--help|--version|-V|--print-defaults)\  ]] || exec "$@"

for setting in DATABASE USER PASSWORD ROOT_PASSWORD ROOT_HOST RANDOM_ROOT_PASSWORD; do
  for name in {MYSQL,MARIADB}_$setting; do
    file=${name}_FILE
    [ -z "${!file}" ] || { export "$name=$(<"${!file}")"; unset "$file"; }
    [ -z "${!name}" ] || value=${!name}
  done
  [ -z "$value" ] || export "MARIADB_$setting=$value" "MYSQL_$setting=$value"
  value=
done

data=/var/lib/mysql
if [ "$(id -u)" = 0 ]; then
  find $data /run/mysqld ! -user mysql -exec chown mysql: {} +
  exec gosu mysql "$0" "$@"
fi
[ ! -d $data/mysql ] || exec "$@"

random() { head -c 24 /dev/urandom | base64; }
literal() { local text=${1//\\/\\\\}; printf "'%s'" "${text//\'/\'\'}"; }
if [ -n "$MARIADB_RANDOM_ROOT_PASSWORD" ]; then
  export MARIADB_ROOT_PASSWORD=$(random); echo "GENERATED ROOT PASSWORD: $MARIADB_ROOT_PASSWORD"
elif [ -z "$MARIADB_ROOT_PASSWORD$MARIADB_ALLOW_EMPTY_ROOT_PASSWORD$MYSQL_ALLOW_EMPTY_PASSWORD" ]; then
  echo 'A new database needs MARIADB_ROOT_PASSWORD, MARIADB_RANDOM_ROOT_PASSWORD or MARIADB_ALLOW_EMPTY_ROOT_PASSWORD.' >&2
  exit 1
fi
mariadb-install-db --datadir=$data --auth-root-authentication-method=normal --skip-test-db --skip-name-resolve --rpm

# This temporary server answers on the socket, but not on TCP. A client that connects now is cut off when it stops.
"$@" --skip-networking &
server=$!
until mariadb -uroot -e 'SELECT 1' >/dev/null 2>&1; do kill -0 $server; sleep 0.2; done
health=$(random) root=$(literal "$MARIADB_ROOT_PASSWORD") from=$(literal "${MARIADB_ROOT_HOST:-%}")
(umask 077; printf '[client]\nuser=healthcheck\npassword=%s\n' "$health" >$data/.my-healthcheck.cnf)
{
  echo "DELETE FROM mysql.global_priv WHERE user = 'root' AND host <> 'localhost'; FLUSH PRIVILEGES;"
  echo "ALTER USER root@localhost IDENTIFIED BY $root; CREATE USER IF NOT EXISTS root@$from IDENTIFIED BY $root;"
  echo "GRANT ALL ON *.* TO root@$from WITH GRANT OPTION; CREATE USER healthcheck@'127.0.0.1' IDENTIFIED BY '$health';"
  [ -z "$MARIADB_DATABASE" ] || echo "CREATE DATABASE \`$MARIADB_DATABASE\`;"
  if [ -n "$MARIADB_USER" ] && [ -n "$MARIADB_PASSWORD" ]; then
    echo "CREATE USER $(literal "$MARIADB_USER")@'%' IDENTIFIED BY $(literal "$MARIADB_PASSWORD");"
    [ -z "$MARIADB_DATABASE" ] || echo "GRANT ALL ON \`${MARIADB_DATABASE//_/\\_}\`.* TO $(literal "$MARIADB_USER")@'%';"
  fi
} | mariadb -uroot
sql() { MYSQL_PWD=$MARIADB_ROOT_PASSWORD mariadb -uroot ${MARIADB_DATABASE:+"$MARIADB_DATABASE"}; }
for file in /docker-entrypoint-initdb.d/*; do
  case $file in
    *.sh) if [ -x "$file" ]; then "$file"; else . "$file"; fi ;;
    *.sql) sql <"$file" ;;
    *.sql.gz) gunzip -c "$file" | sql ;;
  esac
done
kill $server; wait $server
echo 'MariaDB init process done. Ready for start up.'
exec "$@"
