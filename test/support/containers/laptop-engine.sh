#!/bin/sh
# laptop-engine.sh FOLDER: runs dockerd until stdin closes. It is the first process of its own namespaces.
set -e
folder=$1
mount -t tmpfs run /run
[ ! -d /etc/docker ] || mount -t tmpfs settings /etc/docker
dockerd --host "unix://$folder/docker.sock" --data-root "$folder/data" --bridge none --iptables=false --ip-forward=false \
  >"$folder/log" 2>&1 &
daemon=$!
until "$folder/bin/docker" --host "unix://$folder/docker.sock" ps >/dev/null 2>&1; do
  kill -0 "$daemon" || { cat "$folder/log" >&2; exit 1; }
  sleep 0.2
done
echo ready
cat >/dev/null
kill "$daemon"
wait
