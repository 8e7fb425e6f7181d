#!/bin/sh
# Runs its arguments in the user namespace of the login's rootless Docker daemon, or directly if the login has none.
uid=$(id -u)
[ "$uid" != 0 ] || exec "$@"
socket=${DOCKER_HOST:-$(docker context inspect </dev/null 2>/dev/null | sed -n 's/^ *"Host": "\(unix:[^"]*\)".*/\1/p')}
socket=${socket#unix://}
# The folder decides, because a stopped daemon has no socket, and a root daemon must not take its place.
case $socket in
  /run/user/*) ;;
  *) [ "$(stat -c %u -- "${socket%/*}" 2>/dev/null)" = "$uid" ] || exec "$@" ;;
esac
pid=$(cat -- "${socket%/*}/docker.pid" 2>/dev/null || cat -- "$XDG_RUNTIME_DIR/docker.pid" 2>/dev/null)
if ! grep -qsx dockerd "/proc/$pid/comm"; then
  echo 'Rootless Docker is not running. Start it with: systemctl --user start docker' >&2
  exit 1
fi
export BLACKSTART_LOGIN_UID="$uid"
set -- nsenter --user --preserve-credentials --target "$pid" -- "$@"
# The runbook linter only finds the wrapped command if the script ends like this.
exec "$@"
