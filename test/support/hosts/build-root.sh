#!/bin/bash
# build-root.sh FOLDER SUITE: creates a minimal Debian root with an SSH server.
# build-root.sh FOLDER BASE PACKAGE...: creates an overlay layer that adds packages to that root.
set -euo pipefail
folder=$1

install_packages() {
  local root=$1; shift
  mount -t proc proc "$root/proc"
  mount --rbind /dev "$root/dev"
  DEBIAN_FRONTEND=noninteractive LC_ALL=C chroot "$root" sh -ec \
    'apt-get update; apt-get install -y --no-install-recommends "$@"; apt-get clean' sh "$@"
}

if [ $# -gt 2 ]; then
  base=$2; shift 2
  mkdir -p "$folder"/{files,work,merged}
  mount -t overlay overlay -o "lowerdir=$base/files,upperdir=$folder/files,workdir=$folder/work" "$folder/merged"
  install_packages "$folder/merged" "$@"
  exit
fi

root=$folder/files
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | sed -n 1p)
mkdir -p "$root/etc/dpkg/dpkg.cfg.d"
printf '%s\n' force-unsafe-io path-exclude=/usr/share/{doc,locale,info}/'*' >"$root/etc/dpkg/dpkg.cfg.d/fast"
debootstrap --variant=minbase "$2" "$root" "${mirror:-http://deb.debian.org/debian}"
printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
chmod 755 "$root/usr/sbin/policy-rc.d"
install_packages "$root" openssh-server iproute2 tini procps curl ca-certificates sudo
# Every host generates its own identity.
rm -f "$root"/etc/ssh/ssh_host_* "$root/etc/machine-id"
