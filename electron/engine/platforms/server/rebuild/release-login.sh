#!/bin/sh
# Ends the exception for the operator's login. Without --force, it refuses if production's policy would not admit it.
# shellcheck disable=SC2154 # releases.ts sets $account and $port.
set -ef
PATH=$PATH:/usr/sbin
login=/etc/ssh/blackstart-recovery
rule=/etc/sudoers.d/zz-blackstart-recovery
[ -d $login ] || exit 0
if [ -e $login/locked.conf ]; then
  echo 'blackstart: Release passwords-and-keys first.' >&2
  exit 1
fi
grep -vF "Include $login/" /etc/ssh/sshd_config >$login/final
policy=$(sshd -T -f $login/final -C "user=$account")

values() {
  printf '%s\n' "$policy" | sed -n "s/^$1 //p"
}

# Succeeds if a pattern of the setting $1 matches one of the names $2.
names() {
  for pattern in $(values "$1"); do
    for name in $2; do
      # shellcheck disable=SC2254 # It is a pattern.
      case $name in $pattern) return 0 ;; esac
    done
  done
  return 1
}

keeps_sudo() {
  [ "$(sudo -l -U "$account" | grep -c 'NOPASSWD: ALL')" -gt 1 ]
}

is_admitted() {
  groups=$(id -Gn "$account")
  names port "$port" && names pubkeyauthentication yes && names authorizedkeysfile .ssh/authorized_keys || return
  names authenticationmethods 'any publickey' || return
  [ -z "$(values allowusers)" ] || names allowusers "$account" || return
  [ -z "$(values allowgroups)" ] || names allowgroups "$groups" || return
  ! names denyusers "$account" && ! names denygroups "$groups" || return
  if [ "$account" = root ]; then ! names permitrootlogin 'no forced-commands-only' || return; else keeps_sudo; fi
}

if is_admitted; then
  # A restore of /home has moved it aside.
  home=$(getent passwd "$account" | cut -d: -f6)
  [ -d "$home" ] || install -d -m 700 -o "$account" -g "$(id -g "$account")" "$home"
  # shellcheck disable=SC2016 # The account's own shell expands them.
  runuser -u "$account" -- sh -ec '
    umask 077
    mkdir -p ~/.ssh
    touch ~/.ssh/authorized_keys
    keys=$(grep -vxFf ~/.ssh/authorized_keys) || exit 0
    printf "\n%s\n" "$keys" >>~/.ssh/authorized_keys' <$login/keys
elif [ "$1" != --force ]; then
  echo "blackstart: Production's policy does not admit $account on port $port. Put a login that it admits into the system files." >&2
  echo "blackstart: Then run: sh $0 --force" >&2
  exit 1
fi
sed -i "\\|^Include $login/|d" /etc/ssh/sshd_config
rm -rf $login $rule
systemctl try-reload-or-restart ssh.service
