#!/bin/sh
# Runs inside the host with its kind and mounts, and returns when its services answer. `disk - PATH` puts a folder on
# disk, below FOLDERS_ROOT, and `memory - PATH` puts it in memory. If the container engine fails, it prints the reason and
# exits with 3.
# shellcheck disable=SC2034 # kind.sh reads it.
kind=$1
shift

fail() {
  printf 'needs %s\n' "$*"
  exit 1
}

# Repeats a command until it succeeds. It gives up after five minutes, or when the daemon has exited.
await() {
  tries=0
  until "$@" >/dev/null 2>&1; do
    [ $((tries += 1)) -lt 3000 ] || return
    [ -z "$daemon" ] || [ -d /proc/"$daemon" ] || return
    sleep 0.1
  done
}

hold_files_in_memory() {
  mkdir -p "$1" || return
  mount -t tmpfs -o "mode=$(stat -c %a "$1")" files "$1"
}

# The engines store each container's environment in clear.
hold_secrets_in_memory() {
  mkdir -p "$1"
  mount -t tmpfs -o mode=700 secrets "$1"
}

hold_docker_secrets() {
  hold_secrets_in_memory /var/lib/docker/containers
  hold_secrets_in_memory /var/lib/docker/containerd/daemon/io.containerd.metadata.v1.bolt
}

hold_podman_secrets() {
  for name in libpod overlay-containers vfs-containers; do
    hold_secrets_in_memory /var/lib/containers/storage/$name
  done
}

# A daemon opens its socket before it has started, and may close it again before it logs why it failed.
await_engine() {
  await test -S /run/docker.sock || return
  docker info >/dev/null 2>&1 && return
  for _ in $(seq 100); do
    [ ! -d /proc/"$daemon" ] || sleep 0.1
  done
  return 1
}

# The reason is often followed by a stack trace, or by the messages of the shutdown.
explain_engine() {
  if [ -d /proc/"$daemon" ]; then
    docker info 2>&1 >/dev/null | grep -m 1 . && return
  fi
  grep -E -m 1 '^(failed to|unable to|panic:|Error:)' /var/log/engine.log ||
    grep -Ev '^$|level=(info|warn)' /var/log/engine.log ||
    echo 'It exited without an error message'
}

# A server's /usr gets a layer in memory with its settings.
is_in_memory() {
  case $kind$1 in
    server/usr/*) ;;
    *) [ "$(stat -f -c %T "$1")" = tmpfs ] ;;
  esac
}

while [ $# -gt 0 ]; do
  if [ "$1" = disk ] && mkdir -p "$3" && is_in_memory "$3"; then
    data=$FOLDERS_ROOT$(realpath "$3")
    mkdir -p "$data"
    mount --bind "$data" "$3"
  elif [ "$1" = memory ]; then
    hold_files_in_memory "$3" || fail "A sandbox on HERE that can keep $3 in memory."
  fi
  shift 3
done

# Production's units may require the engine's unit. Under systemd, the engine must also be in one of the host's cgroups.
start_engine() {
  if ! runs systemd; then
    setsid "$@" </dev/null >/var/log/engine.log 2>&1 &
    daemon=$!
    return
  fi
  printf '%s\n' '[Service]' "ExecStart=/usr/bin/env PATH=$PATH $*" Environment=HOME=/root Delegate=yes TasksMax=infinity \
    "LimitNOFILE=$(awk '/open files/ { print $5 }' /proc/self/limits)" \
    StandardOutput=file:/var/log/engine.log >/etc/systemd/system/docker.service
  systemctl daemon-reload
  systemctl start docker.service
  daemon=$(systemctl show --property=MainPID --value docker.service)
}

if boots_systemd; then
  await systemctl is-active multi-user.target ||
    fail "A systemd that starts in a user namespace. Error: $(systemctl is-system-running 2>&1)"
fi
# A server brings its own engine, and its rebuild starts it.
if runs server; then
  hold_docker_secrets
  hold_podman_secrets
fi
runs containers || exit 0

if [ -e /etc/docker/daemon.json ]; then
  hold_docker_secrets
  start_engine start-docker
else
  hold_podman_secrets
  start_engine podman system service --time=0 unix:///run/docker.sock
fi
if ! await_engine; then
  explain_engine
  exit 3
fi
# Podman relies on systemd timers for health checks.
[ -e /etc/docker/daemon.json ] || setsid sh -c '
  while sleep 2; do
    podman ps -q --filter health=starting --filter health=unhealthy | xargs -rn1 podman healthcheck run
  done' </dev/null >/dev/null 2>&1 &
