#!/bin/sh
# Reads and restarts the target's SSH server. Nothing reloads it, because that ends a socket-activated sshd.
# shellcheck disable=SC2034 # The scripts that follow use the variables.
PATH=$PATH:/usr/sbin
login=/etc/ssh/blackstart-recovery
socket_exception=/etc/systemd/system/ssh.socket.d/zz-blackstart-recovery.conf

# The first value of a setting counts, so this line comes first in the file $1.
include_exceptions() {
  [ ! -f "$1" ] || grep -qxF "Include $login/*.conf" "$1" || sed -i "1i Include $login/*.conf" "$1"
}

# sudo removes sshd's variables, but the shell above it still has them.
session_variable() (
  process=$$
  while [ "${process:-0}" -gt 1 ]; do
    if tr '\0' '\n' <"/proc/$process/environ" | sed -n "s/^$1=//p" | grep .; then break; fi
    process=$(sed -n 's/^PPid:[[:space:]]*//p' "/proc/$process/status")
  done
)

# Stores the addresses of this login, and its public key or certificate. A console has neither.
record_login() {
  methods=$(session_variable SSH_USER_AUTH)
  [ -f "$methods" ] || return 0
  sed -n 's/^publickey //p' "$methods" >$login/credential
  session_variable SSH_CONNECTION >$login/connection
}

uses_certificate() {
  grep -qs '^[^ ]*-cert-' $login/credential
}

# Sets $policy to what applies to the recorded login of $account without the exceptions.
# shellcheck disable=SC2154 # The caller sets $account and $port.
read_policy() {
  client=127.0.0.1
  server=127.0.0.1
  [ ! -s $login/connection ] || read -r client _ server _ <$login/connection
  home=$(getent passwd "$account" | cut -d: -f6)
  mkdir -p /run/sshd
  (umask 077 && sed "\\|^Include $login/|d" /etc/ssh/sshd_config >$login/sshd_config)
  policy=$(sshd -T -f $login/sshd_config -C "user=$account,host=$client,addr=$client,laddr=$server,lport=$port")
}

# Prints the values of the setting $1, unless it is off.
policy_values() {
  printf '%s\n' "$policy" | sed -n "/^$1 none\$/d; s/^$1 //p"
}

expand_account() {
  sed "s|%h|$home|g; s|%u|$account|g; s|%U|$(id -u "$account")|g"
}

# Prints the lines of the files that the setting $1 names. A name can be a pattern.
policy_files() (
  set +f
  for file in $(policy_values "$1" | tr ' ' '\n' | expand_account | sed "s|^[^/]|$home/&|"); do
    grep -s . "$file" || true
  done
)

# Prints the principals that a certificate may have, apart from those that a command lists.
list_principals() {
  policy_files authorizedprincipalsfile
  [ -n "$(policy_values authorizedprincipalsfile)$(policy_values authorizedprincipalscommand)" ] || echo "$account"
}

listening_unit() {
  if systemctl is-active --quiet ssh.socket; then echo ssh.socket; else echo ssh.service; fi
}

# Prints where the unit $1 would listen without the exceptions: ADDRESS:PORT, or the port alone for all addresses.
list_listeners() {
  if [ "$1" = ssh.service ]; then
    policy_values listenaddress
  else
    systemctl show --property=Listen --value ssh.socket | if [ -e $socket_exception ]; then sed '$d'; else cat; fi
  fi | sed -E 's/ .*//; s/^(0\.0\.0\.0|\[::\])://' | sort -u
}

has_operators_port() {
  list_listeners "$1" | grep -qE "(^|:)$port\$"
}

# systemd refuses the sixth start within ten seconds, and then closes the socket too.
reset_start_limit() {
  systemctl reset-failed ssh.service ssh.socket 2>/dev/null || true
}

# Applies a changed policy. Open sessions continue.
restart_sshd() {
  mkdir -p /run/sshd
  reset_start_limit
  sshd -t && systemctl try-restart ssh.service
}

# Applies changed ports too, and makes $1 the unit that listens, also after a reboot.
listen_with() {
  if systemctl is-enabled --quiet ssh.socket; then enabled=ssh.socket; else enabled=ssh.service; fi
  systemctl daemon-reload
  reset_start_limit
  # A socket does not start while its service runs, and systemd 257 loses track of an sshd that is enabled while it
  # runs. So both stop first, and a lost connection must not end this halfway.
  # shellcheck disable=SC2016 # The inner shell expands them.
  setsid --wait sh -c '
    systemctl stop ssh.socket ssh.service 2>/dev/null
    [ "$1" = "$2" ] || { systemctl enable "$1" && systemctl disable "$2"; } >/dev/null 2>&1
    systemctl start "$1"' sh "$1" $enabled
  # The service removes this folder when it stops.
  mkdir -p /run/sshd
}
