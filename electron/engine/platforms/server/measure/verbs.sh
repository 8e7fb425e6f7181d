#!/bin/sh
# The requests that measure the server itself. Each fails if its answer would be incomplete.

do_state_login() {
  echo "login ${SUDO_USER:-$(id -un)}"
  [ ! -e /var/lib/blackstart-server/locked-accounts ] || echo 'locked yes'
  sed 's/^/rehearsed /' /var/lib/blackstart-server/rehearsed-login 2>/dev/null
  awk 'NR > 1 { print ($2 == "00000000" ? 0 : 1), "interface", $1 }' /proc/net/route | sort -s -k 1,1 | cut -c 3-
}

# Prints NAME HAS_PASSWORD GROUP... The hashes stay on the server.
do_state_accounts() {
  awk -F: '
    !/^[^#+-]/ { next }
    FILENAME ~ /shadow/ { password[$1] = $2 ~ /^[^!*]/ }
    FILENAME ~ /group/ { group[$3] = $1; for (n = split($4, names, ","); n; n--) others[names[n]] = others[names[n]] " " $1 }
    FILENAME ~ /passwd/ { print $1, password[$1] + 0, group[$4] others[$1] }' /etc/shadow /etc/group /etc/passwd
}

do_state_packages() {
  dpkg-query -W -f '${db:Status-Status} ${binary:Package} ${Version}\nrequires ${binary:Package} ${Pre-Depends},${Depends}\n'
}

# Unlike list-unit-files, the links include the instances of templates.
do_state_units() {
  find /etc/systemd/system \( -path '*.wants/*' -o -path '*.requires/*' \) -xtype f -printf 'enabled %f\n'
  states=$(systemctl list-units --type=service,socket,timer,path,mount,automount,target --plain --no-legend --full) || return
  printf '%s\n' "$states" | awk '{ print "state", $1, $3 }'
  printf '%s\n' "$states" | awk '$3 == "failed" { print $1 }' | while read -r name; do
    ! journalctl -q -n 50 -u "$name" 2>/dev/null | grep -qiE 'not (permitted|supported)|read-only file|no such device|modprobe' ||
      echo "denied $name"
  done
}

# The options are left out, because they can have a password.
do_state_mounts() {
  [ ! -f /etc/fstab ] || awk '!/^#/ { print "fstab", $1, $2, $3 }' /etc/fstab
  awk '{ print "mounted", $1, $2, $3 }' /proc/mounts
}

do_state_kernel() {
  config=$(/lib/systemd/systemd-sysctl --cat-config) || return
  printf '%s\n' "$config" | cat - /etc/sysctl.conf 2>/dev/null |
    sed -nE 's|^\s*-?([a-z][-_./[:alnum:]]*)\s*=.*|\1|p' | sed '\|^[^./]*/|y|./|/.|' |
    grep -vE '(secret|_key)$|//' | sort -u | while read -r key; do
    if value=$(cat "/proc/sys/$(echo "$key" | tr ./ /.)" 2>/dev/null); then printf '%s %s\n' "$key" "$value"; fi
  done
}

do_state_nftables() {
  ! command -v nft >/dev/null || nft --stateless list ruleset
}

# Both backends can have rules. A kernel may lack one of them, or IPv6.
do_state_iptables() {
  command -v iptables-save >/dev/null || return 0
  iptables-save >/dev/null || return
  for family in ip ip6; do
    echo "family $family"
    "${family}tables-nft-save" || true
    grep -qs . "/proc/net/${family}_tables_names" || continue
    echo "family legacy $family"
    "${family}tables-legacy-save" || return
  done
}

# The exception for the operator's login and the locks after an attack end with the return to normal.
do_state_ssh() {
  command -v sshd >/dev/null || return 0
  grep -v '^Include /etc/ssh/blackstart-recovery/' /etc/ssh/sshd_config | sshd -T -f /dev/stdin
}

# Prints the sockets, the processes that have them open, and the socket units.
do_state_ports() {
  set +f
  do_sockets | grep -v '^unix'
  find /proc/[0-9]*/fd -lname 'socket:*' -printf '%l %h\n' | sed -E 's|socket:.([0-9]+). /proc/([0-9]+).*|holder \1 \2|'
  printf '%s\n' /proc/[0-9]*/cgroup | xargs grep -HE '(^0:|name=systemd):/.' | sed -E 's|^/proc/([0-9]+)/[^/]*|cgroup \1 |'
  printf '%s\n' /proc/[0-9]*/comm | xargs grep -H . | sed -E 's|^/proc/([0-9]+)/comm:|program \1 |'
  systemctl list-sockets --no-legend --full | sed -nE 's/^\S*:([0-9]+) +(\S+).*/activator \1 \2/p'
  [ -r /proc/net/tcp ]
} 2>/dev/null

# Runs find on all but the paths that match the patterns. Arguments: paths|programs PATTERN...
find_on_disk() {
  wanted=$1
  shift
  for pattern; do
    shift
    set -- "$@" -o -path "$pattern"
  done
  set -- / -ignore_readdir_race \( -false "$@" \) -prune -o
  case $wanted in
    paths) nice find "$@" -printf '%y %U %G %m %s %Ts %n %D:%i %p\0' ;;
    programs) nice find "$@" -type f -perm /111 -exec getcap {} + ;;
  esac
}

# The comparison has its own listing, so that it shares no fault with the snapshot's. It ends with the time of its start.
do_state_disk() {
  started=$(date +%s)
  {
    find_on_disk paths "$@"
    [ $? -gt 1 ] || printf 'end %s\0' "$started"
  } | gzip -1
}

do_state_capabilities() {
  ! command -v getcap >/dev/null || find_on_disk programs "$@" || true
}

# Prints each name with its addresses.
do_state_names() {
  for name; do word "$name"; done
  for name; do
    echo "$name $(timeout 8 getent ahosts "$name" | awk '{ print $1 }' | sort -u | tr '\n' ' ')" &
  done
  wait
}

# Opens a TCP connection to each HOST:PORT, and sends nothing.
do_state_connections() {
  for target; do word "$target"; done
  for target; do
    # shellcheck disable=SC2016 # The inner shell expands them.
    if timeout 8 bash -c ': <>"/dev/tcp/${0%:*}/${0##*:}"' "$target" 2>/dev/null; then
      echo "$target open"
    else
      echo "$target closed"
    fi &
  done
  wait
}

# Prints the addresses to which there is a route.
do_state_routes() {
  for address; do
    word "$address"
    ! ip route get "$address" >/dev/null 2>&1 || echo "$address"
  done
}

# Prints those of the accounts that a directory provides. Without arguments, it takes some that it lists or that have a home.
do_state_directory() {
  for name; do word "$name"; done
  if [ $# -eq 0 ]; then
    timeout 8 getent passwd
    find /home -mindepth 1 -maxdepth 1 -printf '%U\n' | head -n 50 | xargs -r timeout 8 getent passwd
  else
    timeout 20 getent passwd "$@"
  fi | awk -F: 'FILENAME != "-" { own[$1] = 1; next } !own[$1]++ && ($3 < 61184 || $3 > 65534) { print $1 }' /etc/passwd - |
    head -n 20
}
