#!/bin/sh
# Functions that precede the scripts of a throwaway host.
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin

# `fail TEXT` reports what is missing. HERE stands for the name of the machine.
fail() {
  printf 'needs %s\n' "$*" >&2
  exit 1
}

has() {
  command -v "$1" >/dev/null
}

# `first_id FILE` prints the start of the user's range in /etc/subuid or /etc/subgid.
first_id() {
  awk -F: -v name="$(id -un)" -v id="$(id -u)" \
    '($1 == name || $1 == id) && $3 >= 65536 { print $2; exit }' "$1" 2>/dev/null
}

# `with_map MAPPER COMMAND...` replaces the shell with a command in a new user namespace, whose id map the function
# MAPPER writes.
with_map() {
  mapper=$1
  shift
  before=$(readlink /proc/$$/ns/user)
  {
    while now=$(readlink /proc/$$/ns/user) && [ "$now" = "$before" ]; do
      sleep 0.01
    done
    $mapper $$ || kill $$
  } &
  exec unshare --user --keep-caps sh -c 'until read -r _ </proc/self/gid_map; do sleep 0.01; done; exec "$@"' sh "$@"
}

map_subordinate() {
  newuidmap "$1" 0 "$(id -u)" 1 1 "$(first_id /etc/subuid)" 65536 &&
    newgidmap "$1" 0 "$(id -g)" 1 1 "$(first_id /etc/subgid)" 65536
}

# `as_owner COMMAND...` replaces the shell with a command that owns all of the host's ids, in a private mount namespace.
# Only a common owner can connect two hosts, so those on the network in the folder HOST_NETWORK get that network's.
as_owner() {
  [ "$(id -u)" != 0 ] || exec unshare --mount "$@"
  # Ubuntu allows user namespaces only to certain programs, among them Podman.
  if ! unshare --map-root-user true 2>/dev/null && has podman; then
    exec podman unshare unshare --mount "$@"
  fi
  [ -z "$HOST_NETWORK" ] || exec sh "$HOST_NETWORK/enter" --owner unshare --mount "$@"
  with_map map_subordinate unshare --mount "$@"
}
