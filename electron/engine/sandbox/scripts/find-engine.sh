#!/bin/sh
# `find-engine ENGINE` lists the engine's programs that the host does not get with /usr in `programs`, as `SOURCE TARGET`.
# It follows id-functions.sh.
case $1 in
  Docker) names='docker dockerd docker-proxy docker-init containerd containerd-shim-runc-v2 runc' ;;
  Podman) names='podman podman-compose conmon crun runc' ;;
esac

for name in $names; do
  has "$name" || continue
  path=$(realpath "$(command -v "$name")")
  case $path in
    /usr/local/* | /[!u]*) echo "$path /usr/local/bin/$name" ;;
  esac
done >programs

list_compose_paths() {
  for folder in "$HOME/.docker" /usr/local/lib/docker /usr/local/libexec/docker /usr/lib/docker /usr/libexec/docker; do
    echo "$folder/cli-plugins/docker-compose"
  done
  command -v docker-compose
}

for path in $(list_compose_paths); do
  if [ -x "$path" ]; then
    echo "$(realpath "$path") /usr/local/lib/docker/cli-plugins/docker-compose" >>programs
    break
  fi
done
echo "$1" >engine
