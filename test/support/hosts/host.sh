#!/bin/bash
# host.sh FOLDER NAME LOWERDIR INIT [DISK_MB]: boots a host and prints the PID of its first process.
# When stdin closes, the host is killed and its disk deleted. So a test that crashes leaves nothing behind.
set -euo pipefail
folder=$1 name=$2 lower=$3 init=$4 disk_mb=${5:-}
cd "$folder"

mount_cgroups() {
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then mount -t cgroup2 cgroup2 sys/fs/cgroup; return; fi
  mount -t tmpfs -o mode=755 cgroup sys/fs/cgroup
  while IFS=: read -r _ kind _; do
    local path=${kind#name=}; path=sys/fs/cgroup/${path:-unified}; mkdir "$path"
    case $kind in
      '') mount -t cgroup2 cgroup2 "$path" ;;
      name=*) mount -t cgroup -o "none,$kind" cgroup "$path" ;;
      *) mount -t cgroup -o "$kind" cgroup "$path" ;;
    esac
  done </proc/self/cgroup
}

boot() {
  hostname "$name"; ip link set lo up
  [ -z "$disk_mb" ] || mount -t tmpfs -o "size=${disk_mb}m" disk disk
  mkdir disk/{upper,work}
  mount -t overlay overlay -o "lowerdir=$lower,upperdir=disk/upper,workdir=disk/work,volatile" root; cd root
  # An overlay cannot be the upper layer of another overlay.
  for store in docker containerd containers kubelet; do
    mkdir -p "../disk/$store" "var/lib/$store"; mount --bind "../disk/$store" "var/lib/$store"
  done
  # systemd and dockerd change kernel settings. Only those of the network belong to this host alone.
  mount -t proc proc proc; mount --bind proc/sys proc/sys; mount --bind proc/sys/net proc/sys/net
  mount -o remount,bind,ro proc/sys; mount -t sysfs -o ro sysfs sys; mount_cgroups
  mount -t tmpfs -o mode=755 run run; mount -t tmpfs -o mode=755 dev dev
  bash "${0%/*}/private-settings.sh" proc run/settings
  cp -a /dev/{null,zero,full,random,urandom,tty} dev; mkdir dev/{pts,shm} run/sshd
  mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts; mount -t tmpfs shm dev/shm
  ln -s pts/ptmx dev/ptmx; ln -s /proc/self/fd dev/fd; ln -s fd/0 dev/stdin; ln -s fd/1 dev/stdout; ln -s fd/2 dev/stderr
  echo "127.0.0.1 localhost $name" >etc/hosts; echo "$name" >etc/hostname
  tr -d - </proc/sys/kernel/random/uuid >etc/machine-id
  ssh-keygen -q -t ed25519 -N '' -C '' -f etc/ssh/ssh_host_ed25519_key
  # After a chroot, `docker exec` would enter the outer root.
  pivot_root . mnt; cd /; umount -l /mnt; mount --make-rshared /
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
    # Version 2 only delegates controllers from a group without processes.
    mkdir /sys/fs/cgroup/init.scope; echo 1 >/sys/fs/cgroup/init.scope/cgroup.procs
  fi
  echo booted >&3; exec 3>&-
  [ "$init" != systemd ] || exec env -i container=other /lib/systemd/systemd
  exec env -i /usr/bin/tini -- /usr/bin/sleep infinity
}

if [ $$ = 1 ]; then boot; fi

remove() {
  set +e
  if [ -n "${first:-}" ] && grep -rqxs --include=cgroup.procs "$first" "$(head -1 cgroups)"; then kill -9 "$first"; fi
  wait
  for group in $(<cgroups); do
    for _ in {1..100}; do find "$group" -depth -type d -delete 2>/dev/null && break; sleep 0.1; done
  done
  rm -rf --one-file-system "$folder"
}
trap remove EXIT
trap '' PIPE

mkdir disk root; mkfifo booted
while IFS=: read -r _ kind own; do
  kind=${kind#name=}
  [ -n "$kind" ] || [ -e /sys/fs/cgroup/cgroup.controllers ] || kind=unified
  group=/sys/fs/cgroup/$kind${own%/}/blackstart-${folder##*/}
  mkdir -p "$group/console"; echo "$group" >>cgroups
  [ "$kind" != cpuset ] || for file in cpuset.{cpus,mems}; do
    cat "$group/../$file" >"$group/$file"; cat "$group/$file" >"$group/console/$file"
  done
done </proc/self/cgroup
(
  trap - PIPE EXIT
  for group in $(<cgroups); do echo $BASHPID >"$group/cgroup.procs"; done
  exec unshare --pid --fork --kill-child --net --mount --uts --ipc --cgroup bash "$0" "$@"
) </dev/null 3>booted >boot.log 2>&1 &
read -r _ <booted || { cat boot.log >&2; exit 1; }
first=$(tr -d ' ' <"/proc/$!/task/$!/children")
echo "$first"
cat >/dev/null
