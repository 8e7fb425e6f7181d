#!/bin/sh
# `build start KIND [MOUNT...]` assembles the file system of a throwaway host, and starts its first process. It follows
# id-functions.sh, and reads ON_DISK and SANDBOX_ADDRESS.
#
# It runs outside the host, as the owner of its ids. The host has a nested user namespace, so it cannot undo these mounts
# or act as the laptop's user. Its root is in memory, and only the folders of ON_DISK are on disk.
#
# A MOUNT is `ro SOURCE TARGET`, `rw SOURCE TARGET` or `link SOURCE TARGET`. A host for a command has no /usr unless it is
# among them. `ids FIRST OFFSET:COUNT` is a range of its id map, which otherwise has the ids below 65,536.
# `standby SOURCE TARGET` is like `rw`, but the files keep their owners.
stage=$1
kind=$2
shift

is_machine_root() {
  [ "$(id -u)" = 0 ] && grep -q ' 4294967295$' /proc/self/uid_map
}

# The script runs itself again in new namespaces, with the host's first id in place of `start`.
if [ "$stage" = start ]; then
  # One id is enough for a command, but it must not be that of the machine's root.
  if [ "$kind" = command ] && ! is_machine_root; then
    exec unshare --map-root-user --mount sh "$0" 0 "$@"
  fi
  : >subordinate
  first=1
  if [ "$(id -u)" = 0 ]; then
    first=$(first_id /etc/subuid)
  fi
  # The range for root is one that neither useradd nor systemd assigns.
  as_owner sh "$0" "${first:-1879048192}" "$@"
fi
set -e
umask 022
shift
first=$stage

mkdir -p root
for path in $ON_DISK; do
  mkdir -p "disk$path"
done
chmod 1777 disk/tmp disk/var/tmp
mount -t tmpfs -o mode=755 root root
(
  cd root
  mkdir -p dev/pts dev/shm etc home mnt opt proc root run/lock srv sys tmp
  mkdir -p usr/local/bin usr/local/sbin usr/local/lib var/cache var/lib var/log var/spool
  ln -s ../run var/run
  ln -s ../run/lock var/lock
)

# Copies only what every user can read.
copy_etc() {
  (
    cd /etc
    find "$@" ! -type l ! -perm -o=r -prune \
      -o -type d ! -perm -o=x -prune \
      -o \( -type f -o -type d -o -type l \) -print0 |
      tar -c --null --no-recursion -T -
  ) 2>/dev/null | tar -x --no-same-owner -C root/etc
}

list_packaged_etc() {
  { cat /var/lib/dpkg/info/*.list || rpm -qal || ls -d /etc/*; } 2>/dev/null | sed -n 's|^/etc/\([^/]*\)$|\1|p'
}

# Omits the files that describe the laptop itself, or would start its services.
without_private() {
  for name in $1; do
    case $name in
      systemd | cron* | rc?.d | init.d | fstab | crypttab | mtab | machine-id | host* | resolv.conf) ;;
      passwd* | group* | *shadow* | sub?id* | ssh | sudoers*) ;;
      docker | containerd | containers | cni | NetworkManager | network | letsencrypt | postgresql | environment) ;;
      *) echo "./$name" ;;
    esac
  done
}

# Programs need these files in order to run at all.
basic_etc='ld.so.cache ld.so.conf ld.so.conf.d alternatives os-release debian_version localtime nsswitch.conf services
  protocols ssl pki ca-certificates crypto-policies pam.d security login.defs shells selinux'
case $kind in
  *systemd*) names="$basic_etc $(list_packaged_etc)" ;;
  command) names=$(ls /etc) ;;
  *) names=$basic_etc ;;
esac
# shellcheck disable=SC2046 # Each name is an argument.
copy_etc $(without_private "$names" | sort -u)
for file in passwd group; do
  awk -F: '$3 < 1000 || $3 == 65534' /etc/$file >root/etc/$file
done
awk -F: '{ print $1 ":*:20000::::::" }' root/etc/passwd >root/etc/shadow
chmod 600 root/etc/shadow
echo '127.0.0.1 localhost sandbox' >root/etc/hosts
echo sandbox >root/etc/hostname
echo "nameserver $SANDBOX_ADDRESS" >root/etc/resolv.conf
tr -d - </proc/sys/kernel/random/uuid >root/etc/machine-id
ln -s ../proc/self/mounts root/etc/mtab

ln -s pts/ptmx root/dev/ptmx
ln -s /proc/self/fd root/dev/fd
ln -s fd/0 root/dev/stdin
ln -s fd/1 root/dev/stdout
ln -s fd/2 root/dev/stderr
cp boot root/run/boot
if runs containers; then
  sh ./install-engine
fi
# Only folders that exist in the upper layer are writable, because the host does not own those of the laptop.
[ "$kind" = command ] || (
  mkdir root/run/usr
  cd root/run/usr
  mkdir work
  for name in bin sbin libexec share local lib/systemd/system; do
    # A folder would hide a link, such as /usr/sbin on Fedora and Arch.
    [ -h "/usr/${name%%/*}" ] || mkdir -p "upper/$name"
  done
)
[ "$first" = 0 ] || chown -hR "$first:$first" root disk

# `share ro|rw SOURCE TARGET` mounts a file or folder in the host.
share() {
  [ ! -h "root$3" ] || rm "root$3"
  case $(realpath -m "root$3") in
    "$(pwd -P)"/root/*) ;;
    *) fail "A path without symlinks instead of $3." ;;
  esac
  if [ -d "$2" ]; then
    mkdir -p "root$3"
  else
    mkdir -p "$(dirname "root$3")"
    [ -e "root$3" ] || : >"root$3"
  fi
  mount --rbind "$2" "root$3"
  [ "$1" = rw ] || findmnt -Rlno TARGET "$PWD/root$3" | while read -r point; do
    mount -o remount,bind,ro "$point"
  done
}

# A container masks parts of /proc and /sys. The host can only mount its own if this namespace has them whole.
unmask_kernel() {
  for type in proc sysfs; do
    mkdir -p "whole/$type" && mount -t $type $type "whole/$type"
  done
}

overlay_usr() {
  mount -t overlay -o lowerdir=/usr,upperdir=root/run/usr/upper,workdir=root/run/usr/work usr root/usr
}

for path in $ON_DISK; do
  share rw "disk$path" "$path"
done
for name in null zero full random urandom tty fuse; do
  [ ! -c /dev/$name ] || share rw /dev/$name /dev/$name
done
for name in bin sbin lib lib32 lib64; do
  if [ -h /$name ]; then
    cp -P /$name root/
  elif [ -d /$name ]; then
    share ro /$name /$name
  fi
done
if [ "$kind" != command ]; then
  # The host keeps its own /usr/local, which the laptop's /usr would hide.
  mount --bind root/usr/local root/mnt
  if [ "$kind" = containers ] || runs server || ! overlay_usr; then
    share ro /usr /usr
  fi
  mount --bind root/mnt root/usr/local
  umount root/mnt
  [ ! -s programs ] || while read -r from to; do
    share ro "$from" "$to"
  done <programs
fi
if runs systemd; then
  for path in /var/lib/dpkg /var/lib/rpm; do
    [ ! -d $path ] || share ro $path $path
  done
fi
: >id-map
while [ $# -gt 0 ]; do
  case $1 in
    ids) echo "$2 $((first + ${3%:*})) ${3#*:}" >>id-map ;;
    ro) share "$@" ;;
    rw)
      chown -hR "$first:$first" "$2"
      share "$@"
      ;;
    standby)
      chown "$first:$first" "$2"
      share rw "$2" "$3"
      unmask_kernel 2>/dev/null || true
      ;;
    link)
      mkdir -p "$(dirname "root$3")"
      ln -sfn "$2" "root$3"
      ;;
  esac
  shift 3
done

# A socket accepts connections even on a read-only mount.
sed -n 's|^[^/]* /|/|p' /proc/net/unix | sort -u | while read -r path; do
  path=$(realpath -q "$path") || continue
  [ -S "root$path" ] || continue
  # shellcheck disable=SC3013 # dash, bash and BusyBox all have -ef.
  [ "$path" -ef "root$path" ] || continue
  mount --bind /dev/null "root$path"
done

join_new_cgroup() {
  # An attempt with another engine may have left its group.
  [ ! -s cgroup ] || find "$(cat cgroup)" -depth -type d -delete 2>/dev/null
  mkdir "$1" || return
  echo "$1" >cgroup || return
  echo $$ >"$1/cgroup.procs"
}

if boots_systemd; then
  group=$(findmnt -nfo TARGET -t cgroup2)$(sed -n 's/^0:://p' /proc/self/cgroup)/blackstart-$$
  join_new_cgroup "$group" || fail 'A systemd user session with cgroup v2. Log in, or run: loginctl enable-linger'
  chown "$first:$first" "$group" "$group/cgroup.procs" "$group/cgroup.subtree_control" "$group/cgroup.threads"
fi

[ -s id-map ] || echo "0 $first 65536" >id-map
id_map=$(cat id-map)

# The kernel takes a map only in a single write.
map_host() {
  for file in uid_map gid_map; do
    printf '%s\n' "$id_map" | dd bs=4096 iflag=fullblock of="/proc/$1/$file" 2>/dev/null || return
  done
}

exec 3>pid
# The host's root user cannot reach the folder by its path.
mount --rbind root /tmp
cd /tmp
set -- --pdeathsig KILL unshare --mount --pid --net --uts --ipc --cgroup --fork --kill-child sh run/boot "$kind"
[ "$first" != 0 ] || exec unshare --map-root-user setpriv "$@"
with_map map_host setpriv --reuid 0 --regid 0 --clear-groups --inh-caps -all "$@"
