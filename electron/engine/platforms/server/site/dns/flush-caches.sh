#!/bin/sh
# Empties the DNS caches of this host. They may have an old address, or remember that a server did not answer.
PATH=$PATH:/usr/sbin:/sbin

flush() {
  unit=$1
  shift
  ! systemctl is-active --quiet "$unit.service" || timeout 20 "$@" </dev/null >/dev/null 2>&1
}

flush pdns pdns_control purge
flush pdns-recursor rec_control wipe-cache '.$'
flush unbound sh -c 'unbound-control flush_zone . && unbound-control flush_infra all || systemctl restart unbound.service'
flush named rndc flush
flush dnsmasq systemctl reload dnsmasq.service
flush systemd-resolved resolvectl flush-caches
flush nscd nscd --invalidate=hosts
flush winbind sh -c 'net cache flush; systemctl restart winbind.service'
exit 0
