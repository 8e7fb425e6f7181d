/** The scripts that assemble the file system of a throwaway host, and start its first process. */
import { SANDBOX_ADDRESS } from '../../../contract/application.ts';
import { ID_FUNCTIONS } from '../../base/tool/subordinate-ids.ts';

/** Files that programs need in order to run at all. */
const BASIC_ETC = `ld.so.cache ld.so.conf ld.so.conf.d alternatives os-release debian_version localtime nsswitch.conf services
protocols ssl pki ca-certificates crypto-policies pam.d security login.defs shells selinux`;
/** These describe the laptop itself, or would start its services. */
const PRIVATE_ETC = `systemd|cron*|rc?.d|init.d|fstab|crypttab|mtab|machine-id|host*|resolv.conf|passwd*|group*|*shadow*|sub?id*|ssh|sudoers*|\
docker|containerd|containers|cni|NetworkManager|network|letsencrypt|postgresql|environment`;

/** Holds the data folders and the stand-in databases. */
export const DATA_DISK = '/var/lib/blackstart-data';
/** These can grow larger than the memory. */
export const ON_DISK = ['/tmp', '/var/tmp', '/var/lib/docker', '/var/lib/containers', '/var/lib/mysql', DATA_DISK];

/**
 * Runs outside the host, as the owner of its ids. The host has a nested user namespace, so it cannot undo these mounts or
 * act as the laptop's user. Its root is in memory, and only the folders of `ON_DISK` are on disk.
 *
 * A MOUNT is `ro SOURCE TARGET` or `rw SOURCE TARGET`. A host for a command has no /usr unless it is among them.
 */
export const BUILD = String.raw`${ID_FUNCTIONS}
stage=$1 kind=$2; shift
if [ "$stage" = start ]; then
  # One id is enough for a command, but it must not be that of the machine's root.
  [ "$kind" != command ] || { [ "$(id -u)" = 0 ] && grep -q ' 4294967295$' /proc/self/uid_map; } ||
    exec unshare --map-root-user --mount sh "$0" 0 "$@"
  : >subordinate
  # The range for root is one that neither useradd nor systemd assigns.
  [ "$(id -u)" = 0 ] && first=$(first_id /etc/subuid) || first=1
  as_owner sh "$0" "${'$'}{first:-1879048192}" "$@"
fi
set -e; umask 022; shift; first=$stage
mkdir root; for path in ${ON_DISK.join(' ')}; do mkdir -p disk$path; done; chmod 1777 disk/tmp disk/var/tmp
mount -t tmpfs -o mode=755 root root
(cd root; mkdir -p dev/pts dev/shm etc home mnt opt proc root run/lock srv sys tmp usr/local var)
(cd root/var; mkdir -p cache lib log spool; ln -s ../run run; ln -s ../run/lock lock)
mkdir -p root/usr/local/bin root/usr/local/sbin root/usr/local/lib

copy_etc() {
  (cd /etc; find "$@" ! -type l ! -perm -o=r -prune -o -type d ! -perm -o=x -prune -o \( -type f -o -type d -o -type l \) -print0 |
    tar -c --null --no-recursion -T -) 2>/dev/null | tar -x --no-same-owner -C root/etc
}
names=
case $kind in
  containers) names='${BASIC_ETC}' ;;
  systemd) names="$(echo '${BASIC_ETC}'; { cat /var/lib/dpkg/info/*.list || rpm -qal || ls -d /etc/*; } 2>/dev/null | sed -n 's|^/etc/\([^/]*\)$|\1|p')" ;;
  command) names=$(ls /etc) ;;
esac
copy_etc $(for name in $names; do case $name in ${PRIVATE_ETC}) ;; *) echo "./$name" ;; esac; done | sort -u)
for file in passwd group; do awk -F: '$3 < 1000 || $3 == 65534' /etc/$file >root/etc/$file; done
awk -F: '{ print $1 ":*:20000::::::" }' root/etc/passwd >root/etc/shadow; chmod 600 root/etc/shadow
echo '127.0.0.1 localhost sandbox' >root/etc/hosts; echo sandbox >root/etc/hostname
echo 'nameserver ${SANDBOX_ADDRESS}' >root/etc/resolv.conf; tr -d - </proc/sys/kernel/random/uuid >root/etc/machine-id
ln -s ../proc/self/mounts root/etc/mtab; ln -s pts/ptmx root/dev/ptmx; ln -s /proc/self/fd root/dev/fd
ln -s fd/0 root/dev/stdin; ln -s fd/1 root/dev/stdout; ln -s fd/2 root/dev/stderr
cp boot root/run/boot
[ "$kind" != containers ] || sh ./engine install
# Only folders that exist in the upper layer are writable, because the host does not own those of the laptop.
[ "$kind" != systemd ] || (mkdir root/run/usr; cd root/run/usr; mkdir -p work upper/bin upper/sbin upper/libexec upper/share upper/local upper/lib/systemd/system)
[ "$first" = 0 ] || chown -hR "$first:$first" root disk

share() {
  [ ! -h "root$3" ] || rm "root$3"
  case $(realpath -m "root$3") in "$(pwd -P)"/root/*) ;; *) fail "A path without symlinks instead of $3." ;; esac
  if [ -d "$2" ]; then mkdir -p "root$3"; else mkdir -p "$(dirname "root$3")"; [ -e "root$3" ] || : >"root$3"; fi
  mount --rbind "$2" "root$3"
  [ "$1" = rw ] || findmnt -Rlno TARGET "$PWD/root$3" | while read -r point; do mount -o remount,bind,ro "$point"; done
}
for path in ${ON_DISK.join(' ')}; do share rw disk$path $path; done
for name in null zero full random urandom tty fuse; do [ ! -c /dev/$name ] || share rw /dev/$name /dev/$name; done
for name in bin sbin lib lib32 lib64; do
  if [ -h /$name ]; then cp -P /$name root/; elif [ -d /$name ]; then share ro /$name /$name; fi
done
if [ "$kind" != command ]; then
  mount --bind root/usr/local root/mnt
  { [ "$kind" = systemd ] && mount -t overlay -o lowerdir=/usr,upperdir=root/run/usr/upper,workdir=root/run/usr/work usr root/usr; } ||
    share ro /usr /usr
  mount --bind root/mnt root/usr/local; umount root/mnt
  [ ! -s programs ] || while read -r from to; do share ro "$from" "$to"; done <programs
fi
[ "$kind" != systemd ] || for path in /var/lib/dpkg /var/lib/rpm; do [ ! -d $path ] || share ro $path $path; done
while [ $# -gt 0 ]; do
  case $1 in
    ro) share "$@" ;;
    rw) chown -hR "$first:$first" "$2"; share "$@" ;;
    link) mkdir -p "$(dirname "root$3")"; ln -sfn "$2" "root$3" ;;
  esac
  shift 3
done
# A socket accepts connections even on a read-only mount.
sed -n 's|^[^/]* /|/|p' /proc/net/unix | sort -u | while read -r path; do
  path=$(realpath -q "$path") && [ -S "root$path" ] && [ "$path" -ef "root$path" ] || continue
  mount --bind /dev/null "root$path"
done

if [ "$kind" = systemd ]; then
  group=$(findmnt -nfo TARGET -t cgroup2)$(sed -n 's/^0:://p' /proc/self/cgroup)/blackstart-$$
  mkdir "$group" && echo "$group" >cgroup && echo $$ >"$group/cgroup.procs" ||
    fail 'A systemd user session with cgroup v2. Log in, or run: loginctl enable-linger'
  chown "$first:$first" "$group" "$group/cgroup.procs" "$group/cgroup.subtree_control" "$group/cgroup.threads"
fi
exec 3>pid
# The host's root user cannot reach the folder by its path.
mount --rbind root /tmp; cd /tmp
start="--pdeathsig KILL unshare --mount --pid --net --uts --ipc --cgroup --fork --kill-child sh run/boot $kind"
[ "$first" != 0 ] || exec unshare --map-root-user setpriv $start
map_host() { echo "0 $first 65536" >/proc/$1/uid_map && echo "0 $first 65536" >/proc/$1/gid_map; }
with_map map_host setpriv --reuid 0 --regid 0 --clear-groups --inh-caps -all $start
`;

/** The host's first process. It reports its process id only once the laptop's files are out of reach. */
export const BOOT = String.raw`
set -e
read -r row </proc/self/stat; kind=$1 pid=${'$'}{row%% *}; set -f; set -- ${'$'}{row##*) }; set +f; started=${'$'}{20}
[ $$ = 1 ] && [ "$(ip -o link show up | wc -l)" = 0 ] || { echo 'needs An isolated network namespace.'; exit 1; }
echo sandbox >/proc/sys/kernel/hostname || hostname sandbox || true
ip link set lo up; ip address add ${SANDBOX_ADDRESS}/32 dev lo
echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start || true
mount --rbind /tmp /tmp; cd /tmp
mount -t proc proc proc; mount --rbind dev dev
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts; mount -t tmpfs shm dev/shm
if [ "$kind" != command ]; then
  mount -t sysfs sysfs sys || mount -t sysfs -o ro sysfs sys
  mount -t cgroup2 cgroup2 sys/fs/cgroup
  mount --rbind run run
fi
pivot_root . mnt; cd /; umount -l /mnt; mount --make-rshared /
rm /run/boot
echo "$pid $started" >&3; exec 3>&- >/dev/null 2>&1
if [ "$kind" = systemd ]; then
  mkdir -p /etc/systemd/system
  for unit in $(cd /lib/systemd/system; ls sysinit.target.wants sockets.target.wants multi-user.target.wants timers.target.wants | grep '\.[a-z]*$'); do
    case $unit in systemd-journald.s*|systemd-journald-dev-log.socket|systemd-tmpfiles-setup.service|dbus.*) ;; *) ln -sf /dev/null /etc/systemd/system/"$unit" ;; esac
  done
  exec env -i container=blackstart /lib/systemd/systemd --system --unit=multi-user.target
fi
exec env -i /bin/sh -c 'while :; do sleep 86400 & wait; done'
`;
