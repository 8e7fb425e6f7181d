/** The scripts that give a throwaway host its own, empty container engine. */
import { ID_FUNCTIONS } from '../../base/tool/subordinate-ids.ts';
import { DATA_DISK } from './build.ts';

const PLUGIN_FOLDERS = `"$HOME/.docker/cli-plugins" /usr/local/lib/docker/cli-plugins /usr/local/libexec/docker/cli-plugins \
/usr/lib/docker/cli-plugins /usr/libexec/docker/cli-plugins`;

/**
 * `engine find` lists the programs to share, which may be installed outside /usr. `engine install` offers the engine under
 * the commands of both Docker and Podman, because the steps use those of production.
 */
export const ENGINE = String.raw`${ID_FUNCTIONS}
if [ "$1" = find ]; then
  if has dockerd && has docker; then names='docker dockerd docker-proxy docker-init containerd containerd-shim-runc-v2 runc'
  elif has podman; then names='podman podman-compose conmon crun runc'
  else fail 'A container engine on HERE. Install Docker Engine or Podman.'; fi
  for name in $names; do
    has $name && case $(realpath "$(command -v $name)") in /usr/local/*|/[!u]*) echo "$(realpath "$(command -v $name)") /usr/local/bin/$name" ;; esac
  done >programs
  for path in $(for one in ${PLUGIN_FOLDERS}; do echo "$one/docker-compose"; done; command -v docker-compose); do
    [ ! -x "$path" ] || { echo "$(realpath "$path") /usr/local/lib/docker/cli-plugins/docker-compose" >>programs; break; }
  done
  echo "$names" >engine-programs
  exit 0
fi
set -e
offer() { printf '#!/bin/sh\n%s\n' "$2" >"root/usr/local/sbin/$1"; chmod 755 "root/usr/local/sbin/$1"; }
compose=/usr/local/lib/docker/cli-plugins/docker-compose
mkdir -p root/etc/docker root/etc/containers
if grep -q dockerd engine-programs; then
  offer podman 'exec docker "$@"'; offer podman-compose 'exec docker compose "$@"'
  echo '{ "rootless": true, "log-opts": { "max-size": "10m" } }' >root/etc/docker/daemon.json
  exit
fi
! grep -q $compose programs || offer podman-compose "DOCKER_HOST=unix:///run/docker.sock exec $compose \"\$@\""
offer docker '[ "$1" != compose ] || { shift; exec podman-compose "$@"; }; exec podman "$@"'
printf '%s\n' '[containers]' 'cgroups = "disabled"' 'cgroupns = "host"' 'pids_limit = 0' 'log_driver = "k8s-file"' 'log_size_max = 10000000' 'keyring = false' 'default_ulimits = []' \
  '[engine]' 'cgroup_manager = "cgroupfs"' 'events_logger = "file"' 'static_dir = "/var/lib/containers/storage/libpod"' >root/etc/containers/containers.conf
if ! has crun; then
  # Podman only runs crun without cgroups. runc can do the same, but only without resource limits and crun's option.
  offer crun 'for word; do
  shift; [ "$last" != --bundle ] || sed -i "s/\"resources\":{/\"unused\":{/" "$word/config.json"; last=$word
  case $word in --cgroup-manager|disabled) ;; *) set -- "$@" "$word" ;; esac
done; exec '"$(command -v runc)"' "$@"'
  printf '%s\n' 'runtime = "crun"' '[engine.runtimes]' 'crun = ["/usr/local/sbin/crun"]' >>root/etc/containers/containers.conf
fi
case $(stat -f -c %T disk) in ext*|xfs|btrfs|f2fs|tmpfs) driver=overlay ;; *) driver=vfs ;; esac
printf '%s\n' '[storage]' "driver = \"$driver\"" 'runroot = "/run/containers"' 'graphroot = "/var/lib/containers/storage"' >root/etc/containers/storage.conf
echo '{ "default": [{ "type": "insecureAcceptAnything" }] }' >root/etc/containers/policy.json
echo 'unqualified-search-registries = ["docker.io"]' >root/etc/containers/registries.conf
`;

/**
 * Runs inside the host with the arguments of `keep`, and returns when its services answer. `disk - PATH` puts a folder on
 * disk, and `memory - PATH` in memory.
 */
export const SERVICES = String.raw`
kind=$1; shift
fail() { printf 'needs %s\n' "$*"; exit 1; }
await() { tries=0; until "$@" >/dev/null 2>&1; do [ $((tries += 1)) -lt 600 ] && { [ -z "$daemon" ] || kill -s 0 "$daemon"; } || return; sleep 0.1; done; }
while [ $# -gt 0 ]; do
  if [ "$1" = disk ] && [ "$(stat -f -c %T "$(mkdir -p "$3" && echo "$3")")" = tmpfs ]; then
    data=$(mktemp -d ${DATA_DISK}/XXXXXX); chmod 755 "$data"; mount --bind "$data" "$3"
  elif [ "$1" = memory ]; then
    mkdir -p "$3" && mount -t tmpfs -o "mode=$(stat -c %a "$3")" files "$3" || fail "A sandbox on HERE that can keep $3 in memory."
  fi
  shift 3
done
in_memory() { mkdir -p "$1"; mount -t tmpfs -o mode=700 secrets "$1"; }
case $kind in
  systemd)
    is_up() { systemctl is-active multi-user.target; }
    await is_up || fail "A systemd that starts in a user namespace. Error: $(systemctl is-system-running 2>&1)" ;;
  containers)
    # The engines store each container's environment in clear.
    if [ -e /etc/docker/daemon.json ]; then
      in_memory /var/lib/docker/containers; in_memory /var/lib/docker/containerd/daemon/io.containerd.metadata.v1.bolt
      XDG_RUNTIME_DIR=/run setsid dockerd --config-file /etc/docker/daemon.json --host unix:///run/docker.sock --data-root /var/lib/docker \
        --exec-root /run/docker --pidfile /run/docker.pid </dev/null >/var/log/engine.log 2>&1 &
    else
      for name in libpod overlay-containers vfs-containers; do in_memory /var/lib/containers/storage/$name; done
      setsid podman system service --time=0 unix:///run/docker.sock </dev/null >/var/log/engine.log 2>&1 &
    fi
    daemon=$!
    await test -S /run/docker.sock && docker info >/dev/null 2>>/var/log/engine.log ||
      fail "A container engine on HERE that starts in a user namespace. Error: $(tail -n 1 /var/log/engine.log)"
    # Podman relies on systemd timers for health checks.
    [ -e /etc/docker/daemon.json ] ||
      setsid sh -c 'while sleep 2; do podman ps -q --filter health=starting --filter health=unhealthy | xargs -rn1 podman healthcheck run; done' </dev/null >/dev/null 2>&1 &
    ;;
esac
`;

/** Runs a container on the network `$0`, and leaves the engine empty. */
export const TRY_ENGINE = String.raw`set -e
tar -c -C / $(for name in bin lib lib64; do [ ! -h /$name ] || echo $name; done) etc/hostname | docker import - localhost/trial >/dev/null
docker run --rm --network="$0" $(for path in /usr /bin /lib /lib64; do [ -h $path ] || [ ! -d $path ] || echo "--volume=$path:$path:ro"; done) localhost/trial /bin/true
docker rmi localhost/trial >/dev/null`;
