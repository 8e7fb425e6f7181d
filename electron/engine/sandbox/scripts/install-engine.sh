#!/bin/sh
# Configures the host's own, empty container engine. It is offered under the commands of both Docker and Podman, because
# the steps use those of production. It follows id-functions.sh, and reads the scripts RUNC and START_DOCKER.
# shellcheck disable=SC2016 # The offered commands expand their variables when they run.
set -e

# `offer NAME SCRIPT` installs a command.
offer() {
  printf '#!/bin/sh\n%s\n' "$2" >"root/usr/local/sbin/$1"
  chmod 755 "root/usr/local/sbin/$1"
}

mkdir -p root/etc/docker root/etc/containerd root/etc/containers
if grep -q Docker engine; then
  offer podman 'exec docker "$@"'
  offer podman-compose 'exec docker compose "$@"'
  offer runc "$RUNC"
  offer start-docker "$START_DOCKER"
  # Docker 29 defaults to the containerd image store, which keeps each image both packed and unpacked.
  echo '{ "features": { "containerd-snapshotter": false }, "log-opts": { "max-size": "10m" } }' >root/etc/docker/daemon.json
  printf '%s\n' 'version = 2' 'disabled_plugins = ["io.containerd.grpc.v1.cri"]' >root/etc/containerd/config.toml
  exit
fi

compose=/usr/local/lib/docker/cli-plugins/docker-compose
if grep -q $compose programs; then
  offer podman-compose "DOCKER_HOST=unix:///run/docker.sock exec $compose \"\$@\""
fi
# A command that enters the host can be in a cgroup outside it, and Podman 5 fails if it cannot find its own.
offer podman '
  set -- "$(PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin command -v podman)" "$@"
  grep -q "^0::/[.][.]" /proc/self/cgroup || exec "$@"
  exec unshare --cgroup "$@"'
offer docker '
  [ "$1" = compose ] || exec podman "$@"
  shift
  exec podman-compose "$@"'
cat >root/etc/containers/containers.conf <<EOF
[containers]
cgroups = "disabled"
cgroupns = "host"
pids_limit = 0
log_driver = "k8s-file"
log_size_max = 10000000
keyring = false
default_ulimits = []
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
static_dir = "/var/lib/containers/storage/libpod"
EOF

if ! has crun; then
  # Podman only allows a runtime of this name to run without cgroups.
  offer crun "$RUNC"
  cat >>root/etc/containers/containers.conf <<EOF
runtime = "crun"
[engine.runtimes]
crun = ["/usr/local/sbin/crun"]
EOF
fi

case $(stat -f -c %T disk) in
  ext* | xfs | btrfs | f2fs | tmpfs) driver=overlay ;;
  *) driver=vfs ;;
esac
cat >root/etc/containers/storage.conf <<EOF
[storage]
driver = "$driver"
runroot = "/run/containers"
graphroot = "/var/lib/containers/storage"
EOF
echo '{ "default": [{ "type": "insecureAcceptAnything" }] }' >root/etc/containers/policy.json
echo 'unqualified-search-registries = ["docker.io"]' >root/etc/containers/registries.conf
