#!/bin/sh
# Connects from a pod to the API server with whichever client the image has. Exits with $blocked if it cannot.
# shellcheck disable=SC2154 # The caller sets $blocked.
host=$KUBERNETES_SERVICE_HOST
port=$KUBERNETES_SERVICE_PORT
if command -v curl; then
  [ "$(curl -sk -m 3 --noproxy '*' -o /dev/null -w '%{http_code}' "https://$host:$port/")" != 000 ]
elif command -v nc; then
  nc -w 3 "$host" "$port" </dev/null
else
  # shellcheck disable=SC2016 # bash expands its own arguments.
  timeout 3 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$host" "$port"
fi || exit "$blocked"
