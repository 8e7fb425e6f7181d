#!/bin/sh
# Runs a container on the network $0, and leaves the engine empty. The container uses the host's own programs.
# shellcheck disable=SC2086 # The two lists are split into arguments.
set -e
links=
for name in bin lib lib64; do
  [ ! -h /$name ] || links="$links $name"
done
volumes=
for path in /usr /bin /lib /lib64; do
  if [ -d $path ] && [ ! -h $path ]; then
    volumes="$volumes --volume=$path:$path:ro"
  fi
done
tar -c -C / $links etc/hostname | docker import - localhost/trial >/dev/null
docker run --rm --network="$0" $volumes localhost/trial /bin/true
docker rmi localhost/trial >/dev/null
