#!/bin/sh
# Adapts a server's staged settings to a throwaway host, just before they are installed. It runs in the stage, whose
# files are in `root`. It follows mask-units.sh, and reads DATA_DISK, FIREWALLS and the script INSTALL_ENGINE.
# shellcheck disable=SC2154 # unpack.sh sets $storage.
set -e

has_program() {
  command -v "$1" >/dev/null || [ -e "root/usr/local/bin/$1" ] || [ -e "root/usr/bin/$1" ]
}

configure_engine() {
  echo "$1" >engine
  : >programs
  ln -sfn "$DATA_DISK" disk
  mkdir -p root/usr/local/sbin
  sh -c "$INSTALL_ENGINE"
}

# Production's firewall and services may name the addresses of Docker's networks.
configure_docker() {
  config=root/etc/docker/daemon.json
  networks=$(perl -0777 -ne 'print "$&," while /"(bip|default-address-pools)"\s*:\s*("[^"]*"|\[[^]]*])/g' $config 2>/dev/null)
  configure_engine Docker
  NETWORKS=$networks perl -pi -e 's/^\{/{$ENV{NETWORKS}/' $config
  override docker.service ExecStart= ExecStart=/usr/local/sbin/start-docker KillMode=mixed
  # A firewall may drop a container's queries to the second resolver, so each unknown name would wait for a timeout.
  [ -z "$FIREWALLS" ] || sed -i 2d /etc/resolv.conf
  # start-docker runs containerd itself.
  idle containerd.service
}

# /usr is on disk, so its settings become a layer above it.
overlay_usr() {
  layer=/run/blackstart-usr
  if [ -d $layer ]; then
    rm -rf root/usr
    return
  fi
  mkdir -p root/usr $layer/work $layer/merged
  # A folder of the layer would hide the owner and mode of the installed one.
  find root/usr -type d -print0 | perl -0 -ne '
    chomp;
    my @installed = stat s/^root//r or next;
    chown @installed[4, 5], $_;
    chmod $installed[2] & 07777, $_;'
  mv root/usr $layer/upper
  mount -t overlay -o lowerdir=/usr,upperdir=$layer/upper,workdir=$layer/work usr $layer/merged
  findmnt -Rlno TARGET /usr | sed 1d | while IFS= read -r path; do
    mount --bind "$path" "$layer/merged${path#/usr}"
  done
  mount --make-private /usr
  mount --rbind $layer/merged /usr
}

# The packages have added units for devices and the kernel, which each service would pull in.
mask_units /run sysinit
without_priorities
# Production's kernel settings follow, and may lower this limit again.
echo 1024 >/proc/sys/net/ipv4/ip_unprivileged_port_start || true
# An account's own units need these.
[ ! -d root/var/lib/systemd/linger ] || rm -f /run/systemd/system/systemd-logind.service /run/systemd/system/systemd-user-sessions.service
if has_program dockerd; then
  configure_docker
elif has_program podman; then
  configure_engine Podman
fi
[ "$storage" != memory ] || overlay_usr
