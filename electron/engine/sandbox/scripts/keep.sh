#!/bin/sh
# `keep KIND NETWORK [MOUNT...]` starts the host, prints `ready PROCESSOR FREE_KIB FOLDER`, and removes it when stdin
# ends. That also happens if Blackstart is killed or the SSH connection is lost. It follows id-functions.sh.
#
# KIND is `command`, or any of `containers`, `systemd` and `plain`, joined by `+`. The kind `network` only starts a
# private network. NETWORK is the folder of one that the host joins, or empty. A host of the kind `server` is ready for
# unpack.sh, and has no services yet.
folder=$(dirname "$0")
kind=$1
network=$2
shift 2
cd "$folder" || exit
echo $$ >keeper

stop_host() {
  if [ -n "$host" ]; then
    if read -r init _ <pid && [ -d /proc/"$host" ]; then
      kill -s KILL "$init"
    else
      kill -s KILL "$host"
    fi
    wait "$host"
  fi 2>/dev/null
  host=
  rm -f pid
}

end() {
  trap '' HUP INT TERM PIPE
  stop_host
  cd / || true
  sh "$folder/remove" "$folder"
}

is_running() {
  read -r row 2>/dev/null <"/proc/$1/stat" || return
  case $row in
    *") Z "*) return 1 ;;
  esac
}

# Reports the need that another script has logged, or else the given one.
fail_with_log() {
  grep '^needs ' log >&2 || fail "$1 Error: $(grep -v dmesg log | tail -n 1)"
  exit 1
}

# Prints nothing unless AppArmor keeps this user from creating user namespaces.
describe_apparmor() {
  grep -qs 1 /proc/sys/kernel/apparmor_restrict_unprivileged_userns && [ "$(id -u)" != 0 ] || return 0
  ! unshare --map-root-user true 2>/dev/null || return 0
  fix='run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0'
  [ "$kind" = command ] || has podman || fix="install Podman, which AppArmor allows to create them, or $fix"
  echo "User namespaces on HERE, which AppArmor restricts. To allow them, $fix"
}

fail_without_namespaces() {
  restriction=$(describe_apparmor)
  [ -z "$restriction" ] || fail "$restriction"
  fail_with_log 'Permission to create user, mount and network namespaces on HERE.'
}

# Prints all of them, so that one installation is enough.
list_needs() {
  ! runs containers || [ -n "$engines" ] || echo 'A container engine on HERE. Install Docker Engine or Podman.'
  for need in unshare:util-linux nsenter:util-linux setpriv:util-linux ip:iproute2; do
    has "${need%:*}" || echo "Program ${need%:*} on HERE. Install ${need#*:}."
  done
  has pivot_root || echo 'Program pivot_root on HERE. Install util-linux-extra or util-linux.'
  if runs systemd; then
    [ -x /usr/lib/systemd/systemd ] || [ -x /lib/systemd/systemd ] || echo 'Program systemd on HERE.'
  fi
  [ "$kind" != command ] && [ "$(id -u)" != 0 ] || return 0
  has newuidmap || echo 'Program newuidmap on HERE. Install uidmap or shadow-utils.'
  if [ -z "$(first_id /etc/subuid)" ] || [ -z "$(first_id /etc/subgid)" ]; then
    echo "65536 subordinate ids for user $(id -un) in /etc/subuid and /etc/subgid on HERE." \
      'Add them with usermod --add-subuids and --add-subgids.'
  fi
  has podman || describe_apparmor
}

host=
trap end EXIT
trap exit HUP INT TERM PIPE

engines=
if runs containers; then
  has dockerd && has docker && engines=Docker
  has podman && engines="$engines Podman"
fi
needs=$(list_needs | tr '\n' ' ')
[ -z "$needs" ] || fail "${needs% }"

scope=
if boots_systemd; then
  scope='systemd-run --scope --quiet --property=Delegate=yes'
  if [ "$(id -u)" != 0 ]; then
    XDG_RUNTIME_DIR=/run/user/$(id -u)
    export XDG_RUNTIME_DIR
    scope="$scope --user"
  fi
  $scope true 2>/dev/null || scope=
fi
script=build
[ "$kind" != network ] || script=switch

# Returns false if only the container engine has failed. The log then ends with its reason.
start_host() {
  # The removal must not use the network, which may be gone by then.
  HOST_NETWORK=$network $scope sh ./$script start "$kind" "$@" </dev/null >log 2>&1 &
  host=$!
  until [ -s pid ]; do
    is_running "$host" || fail_without_namespaces
    sleep 0.02
  done

  read -r init _ <pid
  [ "$(readlink /proc/"$init"/ns/net)" != "$(readlink /proc/$$/ns/net)" ] || fail 'An isolated network namespace.'
  if [ -n "$network" ]; then
    sh "$network/enter" --network ip link add "host$init" master switch up type veth peer name eth0 netns "$init" \
      >log 2>&1 || fail_with_log 'The kernel modules bridge and veth on HERE.'
  fi
  case $kind in
    network | server) return 0 ;;
  esac
  sh ./enter -- sh -s "$kind" "$@" <services >log 2>&1
  case $? in
    0) ;;
    3) return 1 ;;
    *) fail_with_log 'A working sandbox on HERE.' ;;
  esac
}

# A daemon may start, and still be unable to run a container. That only needs a test here if there is another engine.
accept_engine() {
  [ "$1" = "${engines##* }" ] || sh ./enter -- sh -c "$(cat try-engine)" bridge </dev/null >log 2>&1
}

# Each engine gets a new host, because a failed one leaves its mounts and firewall rules behind.
start_with_engine() {
  reasons=
  for engine in $engines; do
    sh ./find-engine "$engine" || exit
    start_host "$@" && accept_engine "$engine" && return
    reason=$(grep -v -e '^$' -e --help log | tail -n 1 | sed -E 's/^(.{80}).{4,}(.{220})$/\1...\2/')
    reasons="$reasons $engine: ${reason%.}."
    stop_host
  done
  fail "A container engine on HERE that starts in a user namespace.$reasons"
}

if runs containers; then
  start_with_engine "$@"
else
  start_host "$@"
fi
echo "ready $(uname -m) $(df -Pk . | awk 'NR == 2 { print $4 }') $folder"
while read -r _; do
  :
done
