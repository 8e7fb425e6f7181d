#!/bin/sh
# Runs inside the host with the arguments of `keep`, and returns when its services answer. `disk - PATH` puts a folder on
# disk, below DATA_DISK, and `memory - PATH` puts it in memory.
kind=$1
shift

fail() {
  printf 'needs %s\n' "$*"
  exit 1
}

# Repeats a command until it succeeds. It gives up after a minute, or when the daemon has exited.
await() {
  tries=0
  until "$@" >/dev/null 2>&1; do
    [ $((tries += 1)) -lt 600 ] || return
    [ -z "$daemon" ] || kill -s 0 "$daemon" || return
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

await_engine() {
  await test -S /run/docker.sock || return
  docker info >/dev/null 2>>/var/log/engine.log
}

while [ $# -gt 0 ]; do
  if [ "$1" = disk ] && mkdir -p "$3" && [ "$(stat -f -c %T "$3")" = tmpfs ]; then
    data=$(mktemp -d "$DATA_DISK/XXXXXX")
    chmod 755 "$data"
    mount --bind "$data" "$3"
  elif [ "$1" = memory ]; then
    hold_files_in_memory "$3" || fail "A sandbox on HERE that can keep $3 in memory."
  fi
  shift 3
done

case $kind in
  systemd)
    await systemctl is-active multi-user.target ||
      fail "A systemd that starts in a user namespace. Error: $(systemctl is-system-running 2>&1)"
    ;;
  containers)
    if [ -e /etc/docker/daemon.json ]; then
      hold_secrets_in_memory /var/lib/docker/containers
      hold_secrets_in_memory /var/lib/docker/containerd/daemon/io.containerd.metadata.v1.bolt
      XDG_RUNTIME_DIR=/run setsid dockerd --config-file /etc/docker/daemon.json --host unix:///run/docker.sock \
        --data-root /var/lib/docker --exec-root /run/docker --pidfile /run/docker.pid \
        </dev/null >/var/log/engine.log 2>&1 &
    else
      for name in libpod overlay-containers vfs-containers; do
        hold_secrets_in_memory /var/lib/containers/storage/$name
      done
      setsid podman system service --time=0 unix:///run/docker.sock </dev/null >/var/log/engine.log 2>&1 &
    fi
    daemon=$!
    await_engine ||
      fail "A container engine on HERE that starts in a user namespace. Error: $(tail -n 1 /var/log/engine.log)"
    # Podman relies on systemd timers for health checks.
    [ -e /etc/docker/daemon.json ] || setsid sh -c '
      while sleep 2; do
        podman ps -q --filter health=starting --filter health=unhealthy | xargs -rn1 podman healthcheck run
      done' </dev/null >/dev/null 2>&1 &
    ;;
esac
