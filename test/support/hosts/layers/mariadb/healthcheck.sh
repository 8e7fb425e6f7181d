#!/bin/sh
# Succeeds once the server answers on TCP, which the temporary server does not. It ignores its options.
exec mariadb --defaults-extra-file=/var/lib/mysql/.my-healthcheck.cnf -h 127.0.0.1 -e 'SELECT 1' >/dev/null
