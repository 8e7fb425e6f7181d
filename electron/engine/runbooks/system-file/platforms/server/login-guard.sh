#!/bin/sh
# Keeps the operator's login valid under production's SSH policy, and undoes that policy and the firewall unless a new
# login confirms them. It runs in the stage of the settings.
# shellcheck disable=SC2154 # The caller sets the variables.
login=/etc/ssh/blackstart-recovery
guarded='etc/ssh etc/pam.d etc/security etc/sudoers etc/sudoers.d etc/nsswitch.conf etc/hosts.allow etc/hosts.deny'

# The keys are copied out of the home folder, which a restore replaces. Arguments: ACCOUNT PORT
keep_login() {
  mkdir -p "$login" /run/sshd
  if [ ! -s "$login/keys" ]; then
    home=$(getent passwd "$1" | cut -d: -f6)
    sshd -T -C "user=$1" | sed -n 's/^authorizedkeysfile //p' | tr ' ' '\n' |
      sed "s|%h|$home|; s|%u|$1|; s|^[^/]|$home/&|" | xargs -r -d '\n' grep -hs . >"$login/keys" || true
  fi
  ports=$(grep -hsiE '^[[:space:]]*Port[[:space:]]' root/etc/ssh/sshd_config root/etc/ssh/sshd_config.d/*.conf || true)
  {
    if [ -z "$ports" ] && [ "$2" != 22 ]; then echo 'Port 22'; fi
    echo "${ports:-22}" | grep -qw "$2" || echo "Port $2"
    printf '%s\n' "Match User $1" "AuthorizedKeysFile $login/keys .ssh/authorized_keys" 'PubkeyAuthentication yes' \
      'AuthenticationMethods publickey' 'PermitRootLogin prohibit-password' "AllowUsers $1" 'AllowGroups *' \
      'DenyUsers !*' 'DenyGroups !*' 'Match all'
  } >"$login/login.conf"
  # After an attack, production's keys admit nobody. This file is read first.
  if [ -s plan/locked ]; then
    printf '%s\n' "Match User $1" "AuthorizedKeysFile $login/keys" 'Match User *' 'AuthorizedKeysFile none' \
      'AuthorizedKeysCommand none' 'TrustedUserCAKeys none' 'Match all' >"$login/locked.conf"
    : >"$state/locked-accounts"
  fi
  # The first value of a setting counts. Once the folder is gone, the line has no effect.
  line="Include $login/*.conf"
  for config in /etc/ssh/sshd_config root/etc/ssh/sshd_config; do
    [ ! -f "$config" ] || grep -qxF "$line" "$config" || sed -i "1i $line" "$config"
  done
  systemctl try-reload-or-restart ssh.service
  [ "$1" != root ] || return 0
  echo "$1 ALL=(ALL) NOPASSWD: ALL" >sudoers
  install -m 440 sudoers /etc/sudoers.d/zz-blackstart-recovery
}

# The undo is an enabled unit, so it also runs after a reboot. Its time starts when this script has ended.
arm_undo() {
  systemctl stop blackstart-recovery-undo.service 2>/dev/null || true
  exec 9>"$state/applying"
  flock 9
  rm -f "$state/undone"
  # An attempt that was not confirmed has the last policy that is known to work.
  if [ ! -e "$state/policy.tar" ]; then
    # shellcheck disable=SC2086 # It is a list of paths.
    tar -c -f policy.tar -C / --ignore-failed-read $guarded 2>/dev/null
    mv policy.tar "$state/policy.tar"
  fi
  cp plan/firewalls "$state/firewalls"
  printf '%s\n' "guarded='$guarded'" "$undo" >"$state/undo.sh"
  printf '%s\n' '[Unit]' 'Description=Undo the firewall and SSH policy unless a new login succeeds' \
    '[Service]' "WorkingDirectory=$state" 'ExecStart=/bin/sh undo.sh' '[Install]' 'WantedBy=multi-user.target' \
    >/etc/systemd/system/blackstart-recovery-undo.service
  systemctl enable --quiet --now blackstart-recovery-undo.service
}

guard_login() {
  arm_undo
  keep_login "$@"
}
