#!/bin/bash
# Like the official image, this copies WordPress into an empty volume and writes its configuration once.
set -eo pipefail
if [[ $1 = apache2* ]]; then
  if [ ! -e index.php ] && [ ! -e wp-includes/version.php ]; then
    cp -an /usr/src/wordpress/* .
    chown -R www-data: .
  fi
  if [ ! -s wp-config.php ]; then
    sed "s/GENERATED/$(head -c 32 /dev/urandom | sha1sum | cut -c1-40)/" /usr/src/wordpress/wp-config-docker.php >wp-config.php
    chown www-data: wp-config.php
  fi
fi
exec "$@"
