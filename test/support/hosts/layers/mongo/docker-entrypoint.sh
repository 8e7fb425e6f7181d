#!/bin/sh
# As in the official image, a temporary server on the loopback address creates the administrator on first start.
set -e
[ "$1" = mongod ] || exec "$@"
if [ -n "$MONGO_INITDB_ROOT_USERNAME" ]; then
  if [ ! -e /data/db/WiredTiger ]; then
    mongod --fork --bind_ip 127.0.0.1 --logpath /tmp/first.log
    echo "db.createUser({user: '$MONGO_INITDB_ROOT_USERNAME', pwd: '$MONGO_INITDB_ROOT_PASSWORD', roles: ['root']})" | mongo admin
    mongod --shutdown
  fi
  set -- "$@" --auth
fi
exec "$@" --bind_ip_all
