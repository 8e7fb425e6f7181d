#!/bin/bash
# Merges a whole server from a kit. The caller defines on_server. The scripts server-*.sh are those of a run.
# shellcheck disable=SC2016,SC2154 # The remote shell expands the arguments, and the recovery script sets the variables.

_run_script() {
  on_server sh -c "$(cat "$R/$1.sh")" sh "${@:2}"
}

_plan_merge() {
  age -d -i "$KEY" "$R"/merge.tar.age | on_server sh -ec \
    'd=$(mktemp -d -p /run); trap "rm -r $d" EXIT; cd "$d"; tar -xmf -; sh plan-merge.sh "$@"' sh "$1" "${ATTACK:?}" > "$RAM"/plan.tar
}

_planned() {
  tar -xOf "$RAM"/plan.tar ".plan/$1"
}

# Takes the kind of the layers. Only the packages that the target lacks are printed.
_print_layers() {
  [ "$1" != package ] || _copied=" $(_planned copied | tr '\n' ' ')"
  while read -r _kind _blob _name; do
    [ "$_kind" = "$1" ] || continue
    if [ "$1" != package ]; then
      age -d -i "$KEY" "$KIT/$_blob"
    elif [[ $_copied == *" $_name "* ]]; then
      cat "$KIT/$_blob"
    fi
  done < "$R"/layers.txt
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
  _plan_merge packages
  if [ -n "$(_planned removed)" ]; then
    _planned removed | tr '\n' '\0' | _run_script server-conflicts
  fi
  _plan_merge accounts
  _run_script server-accounts < "$RAM"/plan.tar
  _plan_merge packages
  echo "Copying $(_planned copied | wc -l) packages."
  {
    _print_layers package
    cat "$RAM"/plan.tar
  } | _run_script server-copy-software
  _run_script server-software < /dev/null
  _planned skipped | xargs -r echo "ACTION NEEDED: once the server is online, install the packages that conflict with its own:"
  _planned broken | xargs -r echo 'ACTION NEEDED: once the server is online, run "apt --fix-broken install" for:'
)

# The target undoes the firewall and the SSH policy unless it gets this confirmation in time.
_confirm_login() {
  _deadline=$((SECONDS + 150))
  until _answer=$(_with_new_login _run_script target-verbs confirm_policy); do
    if [ "$SECONDS" -ge "$_deadline" ]; then
      echo 'The server accepts no new login. Use its console.' >&2
      return 1
    fi
    sleep 6
  done
  [[ $_answer == *undone* ]] || return 0
  echo "No new login succeeded in time under production's firewall and SSH policy, so the server has undone both." \
    "Production's policy is in /var/lib/blackstart-server/production-policy.tar." \
    "Allow this computer's address and SSH port in them, enable the firewall again, and answer ignore." >&2
  return 1
}

merge_settings() (
  set -e -o pipefail
  require_key_login
  _print_layers folders | _run_script server-folders
  {
    _print_layers files
    age -d -i "$KEY" "$R"/settings.tar.age
  } | _run_script server-copy-settings
  _run_script adapt-settings "${ADDRESSES:?}" "${ATTACK:?}" < /dev/null
  _run_script target-verbs expose_login < /dev/null
  _with_new_login _run_script target-verbs record_login
  if ! _firewalls=$(_run_script server-settings < /dev/null); then
    echo 'The settings are not completely installed. If the firewall cut the connection, the server turns it off within a minute.' >&2
    exit 1
  fi
  _confirm_login
  echo "A new login succeeded under production's firewall and SSH policy."
  if grep '^failed ' <<< "$_firewalls"; then
    echo 'This firewall did not start. Start it on the server, and answer ignore.' >&2
    exit 1
  fi
)

# Prints production's ids that differ on the target, as tar's --owner-map takes them. Takes passwd or group.
_changed_ids() {
  on_server cat "/etc/$1" < /dev/null |
    awk -F : 'NR == FNR { old[$1] = $2; next } $1 in old && old[$1] != $3 { print "+" old[$1], ":" $3 }' "$R/$1.txt" -
}
