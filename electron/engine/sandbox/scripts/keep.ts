/** The script that owns a throwaway host. Each script is a file in the host's folder, and finds the others there. */
import { ID_FUNCTIONS } from '../../base/tool/subordinate-ids.ts';

/**
 * `keep KIND [MOUNT…]` starts the host, prints `ready PROCESSOR FREE_KIB FOLDER`, and removes it when stdin ends. That also happens if Blackstart is
 * killed or the SSH connection is lost. KIND is `containers`, `systemd` or `command`.
 */
export const KEEP = String.raw`${ID_FUNCTIONS}
folder=$(dirname "$0") kind=$1
cd "$folder" || exit
echo $$ >keeper
end() {
  trap '' HUP INT TERM PIPE
  if [ -n "$host" ]; then
    if read -r init _ <pid && [ -d /proc/"$host" ]; then kill -s KILL "$init"; else kill -s KILL "$host"; fi
    wait "$host"
  fi 2>/dev/null
  cd /; sh "$folder/remove" "$folder"
}
host=; trap end EXIT; trap exit HUP INT TERM PIPE

for need in unshare:util-linux nsenter:util-linux setpriv:util-linux ip:iproute2; do
  has "$(echo $need | cut -d: -f1)" || fail "Program $(echo $need | cut -d: -f1) on HERE. Install $(echo $need | cut -d: -f2)."
done
if [ "$kind" != command ] && [ "$(id -u)" != 0 ]; then
  has newuidmap || fail 'Program newuidmap on HERE. Install uidmap or shadow-utils.'
  [ -n "$(first_id /etc/subuid)" ] && [ -n "$(first_id /etc/subgid)" ] ||
    fail "65536 subordinate ids for user $(id -un) in /etc/subuid and /etc/subgid on HERE. Add them with usermod --add-subuids and --add-subgids."
fi
case $kind in
  containers) sh ./engine find || exit ;;
  systemd) [ -x /usr/lib/systemd/systemd ] || [ -x /lib/systemd/systemd ] || fail 'Program systemd on HERE.' ;;
esac

scope=
if [ "$kind" = systemd ]; then
  [ "$(id -u)" = 0 ] || export XDG_RUNTIME_DIR=/run/user/"$(id -u)"
  scope="systemd-run $([ "$(id -u)" = 0 ] || echo --user) --scope --quiet --property=Delegate=yes"
  $scope true 2>/dev/null || scope=
fi
$scope sh ./build start "$@" </dev/null >log 2>&1 &
host=$!
until [ -s pid ]; do
  if ! read -r row 2>/dev/null </proc/$host/stat || case $row in *") Z "*) true ;; *) false ;; esac; then
    grep '^needs ' log >&2 || fail "Permission to create user, mount and network namespaces on HERE. Error: $(grep -v dmesg log | tail -n 1)"
    exit 1
  fi
  sleep 0.02
done
[ "$(readlink /proc/"$(cut -d ' ' -f 1 pid)"/ns/net)" != "$(readlink /proc/$$/ns/net)" ] || fail 'An isolated network namespace.'
sh ./enter -- sh -s "$@" <services >log 2>&1 || { grep '^needs ' log >&2 || fail "A working sandbox on HERE. Error: $(grep -v dmesg log | tail -n 1)"; exit 1; }
echo "ready $(uname -m) $(df -Pk . | awk 'NR == 2 { print $4 }') $folder"
while read -r _; do :; done
`;

/**
 * `enter [--file PATH]… -- COMMAND…` runs a command as the host's root, with a clean environment. Each file is first copied
 * to the same path in the host's memory. With `--network`, the command only joins the network, and still sees this machine's
 * files.
 */
export const ENTER = String.raw`
read -r pid started <"${'$'}{0%/*}/pid" 2>/dev/null && read -r row 2>/dev/null </proc/"$pid"/stat || row=
# A process id can be reused, and the command must never run anywhere else.
is_host() { set -f; set -- ${'$'}{row##*) }; set +f; [ $# -gt 20 ] && [ "${'$'}{20}" = "$started" ]; }
is_host || { echo 'The sandbox host is not running.' >&2; exit 255; }
[ -e "${'$'}{0%/*}/subordinate" ] && as= || as=--preserve-credentials
[ "$1" != --network ] || { shift; [ "$(id -u)" = 0 ] && exec nsenter -t "$pid" -n "$@"; exec nsenter -t "$pid" -U -n --preserve-credentials "$@"; }
enter="nsenter -t $pid -U -m -p -n -u -i -C $as env -i HOME=/root USER=root LOGNAME=root LANG=C.UTF-8 PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
while [ "$1" = --file ]; do
  $enter sh -c 'umask 066; mkdir -p "${'$'}{0%/*}" && cat >"$0.$$" && chmod 644 "$0.$$" && mv "$0.$$" "$0"' "$2" <"$2" || exit
  shift 2
done
shift
umask 022
exec $enter "$@"
`;
