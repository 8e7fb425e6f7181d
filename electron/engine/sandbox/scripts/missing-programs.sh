#!/bin/sh
# Prints the packages that a host of the kind $0 lacks, one per line.
has_container_dns() {
  podman network create trial >/dev/null || return
  podman network inspect trial | grep -q '"dns_enabled": true'
}

command -v curl >/dev/null || echo curl
if [ "$0" = containers ]; then
  docker compose version >/dev/null 2>&1 || echo 'Docker Compose 2 or later, or podman-compose'
  [ -e /etc/docker/daemon.json ] || has_container_dns || echo aardvark-dns
fi
