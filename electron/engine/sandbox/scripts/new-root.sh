#!/bin/sh
# The functions that make /mnt the root of a host. They read SANDBOX_ADDRESS.

# Some services refuse to start without an interface that can broadcast. This one leads to other throwaway hosts at most.
add_interface() {
  if ip link show "$1" || ip link add "$1" type dummy || ip link add unused up type veth peer name "$1"; then
    ip address delete "$SANDBOX_ADDRESS/32" dev lo
    ip address add "$SANDBOX_ADDRESS/29" broadcast + dev "$1"
    ip link set "$1" up
  fi >/dev/null 2>&1
}

# `switch_root FOLDER...` runs in /mnt, and takes these folders along.
switch_root() {
  for path in /dev /proc /run /sys "$@"; do
    mkdir -p ".$path"
    mount --rbind "$path" ".$path"
  done
  pivot_root . mnt
  cd / || exit
  hash -r
  umount -l /mnt
  mount --make-rshared /
  /lib/systemd/systemd --version >/dev/null
}
