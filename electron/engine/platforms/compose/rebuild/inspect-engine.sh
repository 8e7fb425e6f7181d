#!/bin/sh
# Functions that print KEY VALUE lines about a target's container engine. They follow rebuild/host-facts.sh.
# shellcheck disable=SC2154 # The caller sets $engine.

# Sets $storage to its folder, or fails if the engine does not answer. Arguments: INFO_FORMAT CONTAINER_FILTER
inspect_engine() {
  storage=
  command -v "$engine" >/dev/null && echo installed
  grep -q '^[^ ]* /proc .*hidepid=[1-4inp]' /proc/mounts && echo hidepid
  zone=$(readlink /etc/localtime || cat /etc/timezone) && echo "zone ${zone##*/zoneinfo/}"
  info=$("$engine" info --format "$1") || return
  [ -n "${info%% *}" ] || return
  echo "engine ${info%% *}"
  [ "$engine" != docker ] || docker version --format 'min-api {{.Server.MinAPIVersion}}'
  storage=${info#* }
  "$engine" ps --all --filter "$2" --format 'container {{.Names}} {{.Ports}}' || echo unlisted containers
  # A failed inspection of a volume means that it does not exist only if the volumes can be listed.
  "$engine" volume ls --quiet >/dev/null || echo unlisted volumes
  "$engine" ps --filter "$2" --format 'running {{.Names}}'
  return 0
}

# Prints a folder from a JSON or TOML file. Arguments: FILE KEY_PATTERN DEFAULT
configured_folder() {
  sed -n "s|^$2 *[:=] *[\"']\(/[^\"']*\).*|\1|p" "$1" | head -n 1 | grep . || echo "$3"
}

# Prints the folder that an engine will use once it is installed and running.
future_storage() {
  case $engine:${BLACKSTART_LOGIN_UID:-$(id -u)} in
    docker:0) configured_folder /etc/docker/daemon.json '.*"data-root"' /var/lib/docker ;;
    docker:*) configured_folder ~/.config/docker/daemon.json '.*"data-root"' ~/.local/share/docker ;;
    *:0) configured_folder /etc/containers/storage.conf ' *graphroot' /var/lib/containers/storage ;;
    *) configured_folder ~/.config/containers/storage.conf ' *graphroot' ~/.local/share/containers/storage ;;
  esac
}

# A containerd that Docker has started itself stores the images in Docker's folder.
uses_system_containerd() {
  docker info --format '{{.DriverStatus}}' | grep -q io.containerd.snapshotter || return
  [ ! -d "$storage/containerd/daemon" ] || docker info --format '{{.Containerd.Address}}' | grep -q /run/containerd/
}

# Reports the disks for volumes and images. It follows inspect_engine.
inspect_storage() {
  images=${storage:-$(future_storage)}
  disk engine "$images"
  if [ "$engine" = docker ]; then
    containerd=$(configured_folder /etc/containerd/config.toml root /var/lib/containerd)
    if [ -z "$storage" ]; then
      echo "possible-$(disk images "$containerd")"
    elif uses_system_containerd; then
      images=$containerd
    fi
  fi
  disk images "$images"
}

# The arguments are the Compose command. podman-compose 1.0.3, which Debian 12 has, does not know --short.
inspect_compose() {
  echo "compose $("$@" version --short | grep . || "$@" version | grep -o '[0-9][0-9.]*' | head -n 1)"
}

# Reports a volume that may hold data. Arguments: INDEX NAME
inspect_volume() {
  # The mount point of a volume with a device is empty until a container uses it.
  format='{{.Driver}} {{or (index .Options "type") "none"}} {{or (index .Options "device") .Mountpoint}}'
  found=$("$engine" volume inspect --format "$format" -- "$2") || return
  driver=${found%% *}
  found=${found#* }
  type=${found%% *}
  folder=${found#* }
  case "$driver $type" in
    'local tmpfs') ;;
    'local none' | 'local bind')
      if ! content=$(ls -A -- "$folder") || [ -n "$content" ]; then echo "volume $1"; fi
      ;;
    'local '*) echo "remote $1 $type" ;;
    *) echo "remote $1 $driver" ;;
  esac
}

# Reports what the account of a rootless Docker daemon may not do. The arguments are the folders that a rebuild writes to.
inspect_rootless() {
  [ -n "$BLACKSTART_LOGIN_UID" ] || return 0
  echo rootless
  PATH=$PATH:/usr/sbin:/sbin getcap "$(command -v rootlesskit)" | grep -q cap_net_bind_service ||
    echo "first-port $(cat /proc/sys/net/ipv4/ip_unprivileged_port_start)"
  for folder; do
    existing=$folder
    while [ ! -e "$existing" ]; do existing=$(dirname -- "$existing"); done
    [ -w "$existing" ] || printf 'unwritable %s\n' "$folder"
  done | head -n 5
}
