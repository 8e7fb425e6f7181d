#!/bin/sh
# `switch start` holds the private network between throwaway hosts: a bridge in a namespace that has no other link.
# It follows id-functions.sh.
[ "$1" != start ] || as_owner unshare --net setpriv --pdeathsig KILL sh "$0" isolated
ip link add switch up type bridge || fail 'The kernel modules bridge and veth on HERE.'
cut -d ' ' -f 1,22 /proc/$$/stat >pid
exec sleep 2147483647
