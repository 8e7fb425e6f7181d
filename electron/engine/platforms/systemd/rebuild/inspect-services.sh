#!/bin/sh
# Prints KEY VALUE lines about a target's systemd, and defines functions for more. It follows rebuild/host-facts.sh.
[ -d /run/systemd/system ] && systemctl --version | head -n 1
require useradd runuser

# Prints the state of a unit, and the ports that its main process listens on. Arguments: INDEX UNIT
inspect_unit() {
  load=$(systemctl show --property=LoadState --value -- "$2")
  echo "unit $1 ${load:+$load $(systemctl is-active -- "$2")}"
  pid=$(systemctl show --property=MainPID --value -- "$2")
  sockets=" $(find "/proc/$pid/fd" -lname 'socket:*' -printf '%l ' | tr -dc '0-9 ')"
  cat /proc/net/tcp /proc/net/tcp6 /proc/net/udp /proc/net/udp6 |
    awk -v own="$sockets" '($4 == "0A" || $4 == "07") && index(own, " " $10 " ") { sub(/.*:/, "", $2); print "held", $2 }'
}

# Prints the sites that a proxy serves, apart from its package's default.
inspect_sites() {
  for site in /etc/nginx/sites-enabled/* /etc/apache2/sites-enabled/*; do
    case $site in
      *'*' | */default | */000-default.conf) ;;
      *) echo "site $site" ;;
    esac
  done
}
