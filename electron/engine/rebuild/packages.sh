#!/bin/sh
# Functions that find and install packages on a target, from the repositories that it already has.
export LC_ALL=C DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
PATH=$PATH:/usr/sbin:/sbin
manager=$(command -v apt-get || command -v dnf)

uses_apt() {
  [ "${manager##*/}" = apt-get ]
}

# Prints the version that the target would install. The name must be exact, because apt also accepts patterns.
candidate() {
  if uses_apt; then
    apt-cache policy -- "$1" |
      awk -v name="$1:" '/^[^ ]/ { is_own = $0 == name } is_own && $1 == "Candidate:" && $2 != "(none)" { print $2 }'
  else
    dnf --quiet --cacheonly repoquery --latest-limit=1 --queryformat '%{version}\n' "$1"
  fi 2>/dev/null | grep .
}

# Prints the packages that provide $1, which has different names in different repositories.
resolve() {
  case $1 in
    docker) set -- docker-ce docker.io moby-engine docker ;;
    docker-compose) set -- docker-compose-plugin docker-compose-v2 docker-compose ;;
    cron | cronie) set -- cron cronie ;;
  esac
  for name; do
    version=$(candidate "$name") || continue
    # Version 1 is no plugin of the docker command.
    case "$name $version" in 'docker-compose 1.'*) continue ;; esac
    echo "$name"
    [ "$name" != docker.io ] || ! candidate docker-cli >/dev/null || echo docker-cli
    return 0
  done
  return 1
}

# Changes nothing. A new server has no package lists yet, so only the installation can tell what it lacks.
list_installable() {
  [ -n "$manager" ] || return 0
  if uses_apt; then lists=$(apt-get indextargets 'Created-By: Packages'); else lists=$(candidate bash); fi
  for wanted; do
    if [ -z "$lists" ] || resolve "$wanted" >/dev/null; then echo "installable $wanted"; fi
  done
}

# A server that has just booted often updates itself, and apt does not wait for the lock of its lists.
update_lists() {
  uses_apt || {
    dnf --quiet makecache
    return
  }
  for _ in $(seq 60); do
    said=$(apt-get -qq -o Acquire::Retries=0 -o Acquire::http::Timeout=20 update 2>&1)
    case $said in
      *'Could not get lock'*) sleep 5 ;;
      *) break ;;
    esac
  done
  printf '%s\n' "$said"
}

install_together() {
  names=$(for wanted; do resolve "$wanted" || exit; done) || return
  # shellcheck disable=SC2086 # Each name is an argument.
  if uses_apt; then
    apt-get -qq -o DPkg::Lock::Timeout=600 -o Dpkg::Options::=--force-confold --no-remove install -- $names
  else
    dnf --quiet --assumeyes install $names
  fi >/dev/null
}

# One package that cannot be installed does not hold back the others.
install_packages() {
  update_lists >&2
  install_together "$@" || for package; do
    install_together "$package" || echo "failed $package"
  done
  case " $* " in
    *' docker '*) docker info || systemctl enable --now docker || service docker start || true ;;
  esac >/dev/null 2>&1
}
