#!/bin/sh
# Keeps the operator's login valid under production's SSH policy, and undoes that policy and the firewall unless a new
# login confirms them. It follows ssh-server.sh, and runs in the stage of the settings.
# shellcheck disable=SC2154 # The caller sets the variables.
guarded='etc/ssh etc/default/ssh etc/systemd/system/ssh.socket.d etc/systemd/system/ssh.service.d etc/pam.d etc/security
  etc/sudoers etc/sudoers.d etc/nsswitch.conf etc/hosts.allow etc/hosts.deny'

# Copies what admits the operator, because production's files replace it. A retry would copy those instead.
copy_own_login() {
  [ ! -e "$login/own-policy" ] || return 0
  read_policy
  [ -s "$login/keys" ] || policy_files authorizedkeysfile >"$login/keys"
  policy_files trustedusercakeys >"$login/authorities"
  list_principals >"$login/principals"
  (umask 077 && printf '%s\n' "$policy" >"$login/own-policy")
}

uses_key() {
  [ -s "$login/credential" ] && ! uses_certificate
}

# An AuthorizedKeysCommand may stop listing the operator's key once it reads production's files.
pin_key() {
  uses_key || return 0
  grep -qsFf "$login/credential" "$login/keys" "$login/pinned" || cat "$login/credential" >>"$login/pinned"
}

# Prints the target's own settings whose names start with $1.
own_settings() {
  grep "^$1" "$login/own-policy"
}

print_own_authorities() {
  [ -s "$login/authorities" ] || return 0
  printf '%s\n' "TrustedUserCAKeys $login/authorities" "AuthorizedPrincipalsFile $login/principals"
  own_settings authorizedprincipalscommand
}

print_exception() {
  printf '%s\n' "AuthorizedKeysFile $login/keys $login/pinned .ssh/authorized_keys" 'PubkeyAuthentication yes' \
    'AuthenticationMethods publickey' 'PermitRootLogin prohibit-password' "AllowUsers $account" 'AllowGroups *' \
    'DenyUsers !*' 'DenyGroups !*'
  print_own_authorities
  grep -qx 'authorizedkeyscommand none' "$login/own-policy" || own_settings authorizedkeyscommand
}

# After an attack, production's keys admit nobody. The target's command may list them too, so it only stays for a
# certificate that nothing else would admit.
print_lock() {
  echo "AuthorizedKeysFile $login/keys $login/pinned"
  print_own_authorities
  if uses_certificate && [ ! -s "$login/authorities" ]; then own_settings authorizedkeyscommand; fi
  printf '%s\n' 'Match User *' 'AuthorizedKeysFile none' 'AuthorizedKeysCommand none' 'TrustedUserCAKeys none'
}

# The undo puts this into effect, in case it is the exception or the lock that refuses the operator.
print_fallback() {
  own_settings authenticationmethods
  own_settings permitrootlogin
  # After an attack, the command may list the intruder's keys. A pinned key does not need it.
  if [ ! -s plan/locked ] || ! uses_key; then own_settings authorizedkeyscommand; fi
}

# sshd reads the files in alphabetical order. Arguments: FILE FUNCTION
write_for_operator() {
  (umask 077 && printf '%s\n' "Match User $account" "$($2)" 'Match all' >"$login/$1")
}

keep_login() {
  mkdir -p "$login"
  copy_own_login
  pin_key
  write_for_operator fallback print_fallback
  write_for_operator login.conf print_exception
  if [ -s plan/locked ]; then
    write_for_operator locked.conf print_lock
    : >"$state/locked-accounts"
  fi
  rm -f "$login/fallback.conf"
  include_exceptions /etc/ssh/sshd_config
  include_exceptions root/etc/ssh/sshd_config
  restart_sshd
  [ "$account" != root ] || return 0
  echo "$account ALL=(ALL) NOPASSWD: ALL" >sudoers
  install -m 440 sudoers /etc/sudoers.d/zz-blackstart-recovery
}

# The undo is an enabled unit, so it also runs after a reboot. Its time starts when this script has ended.
arm_undo() {
  systemctl stop blackstart-recovery-undo.service 2>/dev/null || true
  exec 9>"$state/applying"
  flock 9
  rm -f "$state/undone" "$state/installed"
  # An attempt that was not confirmed has the last policy that is known to work.
  if [ ! -e "$state/policy.tar" ] || [ ! -e "$state/listener" ]; then
    listening_unit >"$state/listener"
    : >"$state/firewalls"
    # shellcheck disable=SC2086 # It is a list of paths.
    tar -c -f policy.tar -C / --ignore-failed-read $guarded 2>/dev/null
    mv policy.tar "$state/policy.tar"
  fi
  printf '%s\n' "guarded='$guarded'" "$undo" >"$state/undo.sh"
  printf '%s\n' '[Unit]' 'Description=Undo the firewall and SSH policy unless a new login succeeds' \
    '[Service]' "WorkingDirectory=$state" 'ExecStart=/bin/sh undo.sh' '[Install]' 'WantedBy=multi-user.target' \
    >/etc/systemd/system/blackstart-recovery-undo.service
  systemctl enable --quiet --now blackstart-recovery-undo.service
}

guard_login() {
  account=$(cat plan/operator)
  port=$(cat plan/port)
  arm_undo
  keep_login
  # Production's ports replace the target's, wherever those are set.
  rm -f "$login/listen.conf" "$socket_exception"
  for file in "${socket_exception%/*}"/*.conf; do
    ! grep -qs '^ListenStream' "$file" || set_aside "$file"
  done
}

# Each unit ignores the other's ports. So the target keeps its unit, unless production has set them only for the other.
select_listener() {
  case $(list_listeners ssh.socket),$(list_listeners ssh.service) in
    22,22) cat "$state/listener" ;;
    22,* | ,*) echo ssh.service ;;
    *,22) echo ssh.socket ;;
    *) cat "$state/listener" ;;
  esac
}

# Adds the operator's port to those of the unit $1.
keep_port() {
  case $server in *:*) address="[::]:$port" ;; *) address=0.0.0.0:$port ;; esac
  if [ "$1" = ssh.socket ]; then
    mkdir -p "${socket_exception%/*}"
    printf '%s\n' '[Socket]' "ListenStream=$address" >"$socket_exception"
  else
    echo "ListenAddress $address" >"$login/listen.conf"
    # That line turns off the default addresses.
    remaining=$(sshd -T | sed -n 's/^listenaddress //p')
    policy_values listenaddress | grep -vxF "$remaining" | sed 's/^/ListenAddress /' >>"$login/listen.conf"
  fi
}

apply_ssh_policy() {
  read_policy
  listener=$(select_listener)
  has_operators_port "$listener" || keep_port "$listener"
  sshd -t
  listen_with "$listener"
}
