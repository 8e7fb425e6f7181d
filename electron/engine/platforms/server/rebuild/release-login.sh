#!/bin/sh
# Ends the exception for the operator's login. Without --force, it refuses if production's policy would not admit it.
# shellcheck disable=SC2154 # releases.ts sets $account and $port, and puts ssh-server.sh first.
set -ef
rule=/etc/sudoers.d/zz-blackstart-recovery
[ -d "$login" ] || exit 0
if [ -e "$login/locked.conf" ]; then
  echo 'blackstart: Release passwords-and-keys first.' >&2
  exit 1
fi
[ "${SUDO_USER:-root}" != "$account" ] || record_login
read_policy
listener=$(listening_unit)
systemctl daemon-reload

# Succeeds if a pattern of the setting $1 matches one of the names $2.
names() {
  for pattern in $(policy_values "$1"); do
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

admits_account() {
  groups=$(id -Gn "$account")
  users="$account $account@$client"
  names pubkeyauthentication yes && names authenticationmethods 'any publickey' || return
  [ -z "$(policy_values allowusers)" ] || names allowusers "$users" || return
  [ -z "$(policy_values allowgroups)" ] || names allowgroups "$groups" || return
  ! names denyusers "$users" && ! names denygroups "$groups" || return
  if [ "$account" = root ]; then ! names permitrootlogin 'no forced-commands-only' || return; else keeps_sudo; fi
}

list_fingerprints() {
  ssh-keygen -lf - 2>/dev/null | cut -d ' ' -f 2
}

# Runs the command of the setting $1 as sshd would.
policy_command() {
  command=$(policy_values "$1" | expand_account | sed "s|%t|$type|g; s|%k|$key|g; s|%f|$fingerprint|g")
  [ -z "$command" ] || printf '%s\n' "$command" | xargs timeout 30 runuser -u "$(policy_values "$1user" | expand_account)" --
}

reads_home_keys() {
  names authorizedkeysfile '.ssh/authorized_keys %h/.ssh/authorized_keys'
}

# Prints the authorized keys as they are after the release.
list_keys() {
  ! reads_home_keys || cat "$login/keys"
  # A cloud image lists a key for root with a command that refuses the login.
  policy_files authorizedkeysfile | grep -v 'command="'
  policy_command authorizedkeyscommand
}

admits_certificate() {
  certificate=$(ssh-keygen -Lf "$login/credential")
  authority=$(printf '%s\n' "$certificate" | awk '/^ *Signing CA:/ { print $4 }')
  principals=$(printf '%s\n' "$certificate" | sed -n '/^ *Principals:/,/^ *Critical Options:/s/^ \{16\}//p')
  {
    list_keys | grep cert-authority | while read -r line; do
      printf '%s\n' "$line" | list_fingerprints | grep -qxF "$authority" || continue
      printf '%s\n' "$line" | sed -n 's/.*principals="\([^"]*\)".*/\1/p' | tr , '\n' | grep . || echo "$account"
    done
    if policy_files trustedusercakeys | list_fingerprints | grep -qxF "$authority"; then
      list_principals
      policy_command authorizedprincipalscommand
    fi
  } | awk '{ sub(/#.*/, "") } NF { print $NF }' | grep -qxF -- "$principals"
}

admits_credential() {
  if [ ! -s "$login/credential" ]; then
    reads_home_keys && [ -s "$login/keys" ]
    return
  fi
  read -r type key <"$login/credential"
  fingerprint=$(list_fingerprints <"$login/credential")
  if uses_certificate && admits_certificate; then return; fi
  list_keys | list_fingerprints | grep -qxF "$fingerprint"
}

# Prints why the operator could not log in after the release, or nothing.
find_refusal() {
  if ! has_operators_port "$listener"; then
    echo "$account on port $port. It listens on $(list_listeners "$listener" | xargs)"
  elif ! admits_account; then
    echo "$account on port $port"
  elif ! admits_credential; then
    echo "$account with your key or certificate"
  fi
}

# Only the keys of the target's files stay. A pinned key would outlive its removal from the directory that listed it.
keep_keys() {
  # A restore of /home has moved it aside.
  [ -d "$home" ] || install -d -m 700 -o "$account" -g "$(id -g "$account")" "$home"
  reads_home_keys && [ -s "$login/keys" ] || return 0
  # shellcheck disable=SC2016 # The account's own shell expands them.
  runuser -u "$account" -- sh -ec '
    umask 077
    mkdir -p ~/.ssh
    touch ~/.ssh/authorized_keys
    keys=$(grep -vxFf ~/.ssh/authorized_keys) || exit 0
    printf "\n%s\n" "$keys" >>~/.ssh/authorized_keys' <"$login/keys"
}

refusal=$(find_refusal)
if [ -z "$refusal" ]; then
  keep_keys
elif [ "$1" != --force ]; then
  echo "blackstart: Production's policy does not admit $refusal. Put a login that it admits into the system files." >&2
  echo "blackstart: Then run: sh $0 --force" >&2
  exit 1
fi
sed -i "\\|^Include $login/|d" /etc/ssh/sshd_config
rm -rf "$login" "$socket_exception" $rule
listen_with "$listener"
