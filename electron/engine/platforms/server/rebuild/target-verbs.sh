#!/bin/sh
# The requests that only the target of a rebuild gets.

# Prints the account and the port of this login. sudo removes SSH_CONNECTION, but the shell above it still has it.
do_operator() {
  process=$$
  connection=$SSH_CONNECTION
  while [ -z "$connection" ] && [ "${process:-0}" -gt 1 ]; do
    connection=$(tr '\0' '\n' <"/proc/$process/environ" | sed -n 's/^SSH_CONNECTION=//p')
    process=$(sed -n 's/^PPid:[[:space:]]*//p' "/proc/$process/status")
  done
  echo "${SUDO_USER:-root} ${connection##* }"
}

# Prints the network interfaces, starting with that of the default route.
do_interfaces() {
  sed -n 's/^\([^[:space:]]*\)[[:space:]]00000000[[:space:]].*/\1/p' /proc/net/route
  sed '1d; s/[[:space:]].*//' /proc/net/route
  ls /sys/class/net
}

# Prints "undone" if the login came too late. Otherwise the firewall and the SSH policy now stay.
do_confirm_policy() {
  cd /var/lib/blackstart-server || return
  if [ ! -e undone ]; then
    systemctl disable --quiet --now blackstart-recovery-undo.service || return
    rm -f policy.tar /etc/systemd/system/blackstart-recovery-undo.service
  fi
  do_take_undone
}

do_take_undone() {
  if rm /var/lib/blackstart-server/undone 2>/dev/null; then echo undone; fi
}
