#!/bin/bash
# Takes the server through the verbs of the merge program, as merge-tasks.ts does in a run. The caller defines on_server.
# shellcheck disable=SC2154 # The recovery script sets the variables.

_merge() (
  set -o pipefail
  { echo "$*" && cat; } | on_server sh -c "$(cat "$R"/call-merge.sh)" | tee "$RAM"/answer | sed -n 's/^waiting //p' || exit
  _answered note
  _answered todo | sed 's/^/ACTION NEEDED: /'
)

# Prints the lines of one kind from the last answer.
_answered() {
  sed -n "s/^$1 //p" "$RAM"/answer
}

_decrypt() {
  age -d -i "$KEY" "$1"
}

_attack_flag() {
  [ "${ATTACK:?}" != yes ] || echo --attack
}

# Takes the names of the packages, and the digests of the layers that the server has received.
_print_packages() {
  while read -r _kind _blob _name; do
    [[ $_kind == package && " $1 " == *" $_name "* ]] || continue
    if [[ " $2 " == *" ${_blob##*/} "* ]]; then
      echo "${_blob##*/} 0"
    else
      echo "${_blob##*/} $(wc -c < "$KIT/$_blob")"
      cat "$KIT/$_blob"
    fi
  done < "$R"/layers.txt
}

# Takes the kind of the encrypted layers.
_print_layers() {
  while read -r _kind _blob _name; do
    [ "$_kind" != "$1" ] || _decrypt "$KIT/$_blob"
  done < "$R"/layers.txt
  # tar refuses an empty input.
  head -c 1024 /dev/zero
}

# An open connection would not prove that the server still admits the operator.
_with_new_login() {
  SSH_OPTIONS="-o ControlPath=none -o PreferredAuthentications=publickey ${SSH_OPTIONS-}" "$@" < /dev/null
}

require_key_login() {
  _with_new_login on_server true && return
  echo 'The server must accept your SSH key, because the merge turns off your password login. Install one with ssh-copy-id.' >&2
  return 1
}

merge_software() (
  set -e -o pipefail
  _attack=$(_attack_flag)
  _decrypt "$R"/merge.tar.age | _merge upload
  _merge remove-conflicts < /dev/null
  _decrypt "$R"/accounts.tar.age | _merge apply-accounts --new-login "$_attack"
  # The open connection may have an id that belongs to one of production's accounts by now.
  close_ssh_connections 2> /dev/null || true
  _merge plan-software < /dev/null
  _copied=$(_answered copy | tr '\n' ' ')
  _received=$(_answered received | tr '\n' ' ')
  _print_packages "$_copied" "$_received" | _merge stage-software
  _merge apply-software < /dev/null
)

# The server undoes the firewall and the SSH policy unless it gets this confirmation in time.
_confirm_login() {
  _deadline=$((SECONDS + 150))
  until _with_new_login _merge confirm; do
    if [ "$SECONDS" -ge "$_deadline" ]; then
      echo 'The server accepts no new login. Use its console.' >&2
      return 1
    fi
    sleep 6
  done
  _answered undone | grep . >&2 || return 0
  echo "Allow this computer's address and SSH port in both, enable the firewall again, and answer ignore." >&2
  return 1
}

merge_settings() (
  set -e -o pipefail
  _attack=$(_attack_flag)
  require_key_login
  _decrypt "$R"/merge.tar.age | _merge upload
  _print_layers folders | _merge create-folders
  {
    _print_layers files
    _decrypt "$R"/settings.tar.age
  } | _merge stage-settings
  on_server sh -s "${ADDRESSES:?}" < "$R"/fill-addresses.sh
  _merge prepare-login < /dev/null
  if ! _with_new_login _merge apply-settings --guard-login "$_attack"; then
    echo 'The settings are not completely installed. If the firewall cut the connection, the server turns it off within a minute.' >&2
    exit 1
  fi
  _firewalls=$(_answered failed)
  _confirm_login
  echo "A new login succeeded under production's firewall and SSH policy."
  if [ -n "$_firewalls" ]; then
    echo "The firewall $_firewalls did not start. Start it on the server, and answer ignore." >&2
    exit 1
  fi
)

complete_data() (
  set -e -o pipefail
  _print_layers in-data | _merge complete-data
)

start_user_units() (
  set -e
  _attack=$(_attack_flag)
  _merge start-user-units "$_attack" < /dev/null
)

# Prints production's ids that differ on the target, as tar's --owner-map takes them. Takes passwd or group.
_changed_ids() {
  on_server cat "/etc/$1" < /dev/null |
    awk -F : 'NR == FNR { old[$1] = $2; next } $1 in old && old[$1] != $3 { print "+" old[$1], ":" $3 }' "$R/$1.txt" -
}
