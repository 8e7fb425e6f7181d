#!/bin/sh
# Prints KEY VALUE lines about the target of a whole server. It follows rebuild/host-facts.sh.
(
  # shellcheck disable=SC1091
  . /etc/os-release
  echo "release $ID ${VERSION_ID:-$VERSION_CODENAME} $(dpkg --print-architecture || uname -m)"
)
[ ! -d /var/lib/blackstart-server ] || echo merged
[ -z "$(ls /var/lib/dpkg/updates)" ] || echo interrupted
[ -z "$(ls /var/lib/docker/containers)" ] || echo containers
! grep -qs '"id"' /var/lib/containers/storage/*-containers/containers.json || echo containers
awk -F: '$3 >= 1000 && $3 < 60000 { print "person", $1 }' /etc/passwd
grep -qs ^/ /proc/swaps || [ -e /run/systemd/container ] || echo lacks-swap
disk software /usr

# Every new server has a few files in folders such as /root. More may be a disk that has survived.
# Arguments: INDEX FOLDER BYTES
inspect_folder() {
  find "$2/." -type f -printf '%s\n' | awk -v folder="$1" -v left="$3" '(left -= $1) < 0 { print "large", folder; exit }'
}
