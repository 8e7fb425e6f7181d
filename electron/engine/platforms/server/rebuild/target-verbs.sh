#!/bin/sh
# The requests that only the target of a rebuild gets. It follows ssh-server.sh.
# shellcheck disable=SC2154

# Prints the account and the port of this login.
do_operator() {
  connection=$(session_variable SSH_CONNECTION)
  echo "${SUDO_USER:-root} ${connection##* }"
}

# Prints the network interfaces, starting with that of the default route.
do_interfaces() {
  sed -n 's/^\([^[:space:]]*\)[[:space:]]00000000[[:space:]].*/\1/p' /proc/net/route
  sed '1d; s/[[:space:]].*//' /proc/net/route
  ls /sys/class/net
}

# Makes sshd tell the operator's next logins which key or certificate has admitted them.
do_expose_login() {
  install -d -m 755 "$login" || return
  printf '%s\n' "Match User ${SUDO_USER:-root}" 'ExposeAuthInfo yes' 'Match all' >"$login/expose.conf"
  include_exceptions /etc/ssh/sshd_config
  restart_sshd
}

do_record_login() {
  record_login
}

# Prints "undone" if the login came too late. Otherwise the firewall and the SSH policy now stay.
do_confirm_policy() {
  cd /var/lib/blackstart-server || return
  if [ ! -e undone ] && [ -e policy.tar ]; then
    systemctl disable --quiet --now blackstart-recovery-undo.service || return
    rm -f policy.tar /etc/systemd/system/blackstart-recovery-undo.service
  fi
  if rm undone 2>/dev/null; then echo undone; fi
}

# Prints "undone" once, if an earlier attempt lacked only the new login. The undo also follows any other failure.
do_take_undone() {
  cd /var/lib/blackstart-server || return
  if rm undone 2>/dev/null && [ -e installed ]; then echo undone; fi
}
