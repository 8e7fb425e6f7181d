#!/bin/bash
# The order in which a recovery script runs the steps of its runbooks.
# shellcheck disable=SC2034,SC2154 # The steps and the other parts of the script share the variables.

# Runbooks use the same names for different functions and secrets, so each gets its own shell and folder.
run_steps() (
  ASKED=()
  declare -A IS_UNPACKED=()
  find "$WORK" -xdev -mindepth 1 -delete
  cd "$WORK" || exit
  load_answers
  if RAM=$(readlink "$KEYS/$RUNBOOK.secrets"); then
    "${RUNBOOK//-/_}__prepare" > /dev/null
  else
    RAM=$(mktemp -d "$KEYS.XXXXXX") || exit
    ln -s "$RAM" "$KEYS/$RUNBOOK.secrets"
    "${RUNBOOK//-/_}__prepare"
  fi
  "${RUNBOOK//-/_}__$PHASE"
  exit 0
)

# Arguments: PHASE RUNBOOK...
run_phase() {
  local _status
  PHASE=$1
  for RUNBOOK in "${@:2}"; do
    if is_done "$RUNBOOK.$PHASE" || ! declare -F "${RUNBOOK//-/_}__$PHASE" > /dev/null; then continue; fi
    run_steps
    _status=$?
    [ "$_status" = 0 ] || exit "$_status"
    case $PHASE in check | probe | restore) mark_done "$RUNBOOK.$PHASE" ;; esac
  done
}

# Containers can only be checked once the whole server has brought their engine.
rebuild_site() {
  local _runbook
  if ! is_done fence; then
    if [ "$1" = "$WHOLE_SERVER" ]; then run_phase check "$1"; else run_phase check "$@"; fi
    run_phase fence "$@"
    explain '' "If a snapshot was taken after an attack began, or has changes that nobody expects, use an older kit. If production was upgraded after it, old software starts on newer data. Only Blackstart can choose among a kit's snapshots."
    choose 'Could this incident be an attack?' yes no
    echo "$ANSWER" > "$STATE/answers/site.ATTACK"
    choose 'Fence: is the old site stopped or fenced, and do you accept the snapshots above?' yes
    mark_done fence
  fi
  run_phase probe "$@"
  for _runbook; do
    run_phase check "$_runbook"
    run_phase restore "$_runbook"
  done
  if ! is_done cutover; then
    run_phase verify "$@"
    run_phase cutover "$@"
    printf '\n== Cutover\n'
    show_notes
    [ "$(< "$STATE/answers/site.ATTACK")" = no ] || explain "$ROTATE_SECRETS"
    explain 'This script has not compared the data with production. Point the host names at the new site in your hosts file, log in, and open recent data. Then change the DNS records above.'
    choose 'Cutover: have you verified the data, and do users reach the new site?' yes
    mark_done cutover
  fi
  explain '' 'A paused job or worker may repeat work that the old site did after the backup, such as sending mail, so check its queue before you release it. A backup job or WAL archiving must first get a new location, or it writes into the old backups.'
  run_phase release "$@"
  explain '' 'Set up backups of the new site. When Blackstart is available again, enter the new address in the system files, and make a new kit and a new plan.'
}

# Several rebuilds run in the order of their dependencies. Any other runbook runs alone.
select_runbooks() {
  local _runbook
  RUNBOOKS=()
  IS_REBUILD=yes
  [ $# != 0 ] || set -- "${DEFAULTS[@]}"
  for _runbook in "${REBUILDS[@]}"; do [[ " $* " != *" $_runbook "* ]] || RUNBOOKS+=("$_runbook"); done
  if [ $# != 0 ] && [ $# = ${#RUNBOOKS[@]} ]; then return; fi
  IS_REBUILD=no
  RUNBOOKS=("$@")
  [ "$*" != --backups ] || return 0
  if [ $# = 1 ] && [[ $1 != *_* ]] && declare -F -- "${1//-/_}__prepare" > /dev/null; then return; fi
  sed -n '2,/^$/s/^# \?//p' "$SCRIPT"
  exit 2
}

main() {
  local _status=$RETRY
  set -o pipefail
  SCRIPT=$(realpath -- "$0")
  KIT=${KIT:-${SCRIPT%/*}}
  select_runbooks "$@"
  [ "$EUID" = 0 ] || stop_with 'Run this script as root, so that restored files keep their owners.'
  [[ $KIT == /* && -f $KIT/MANIFEST ]] || stop_with "$KIT is not a signed kit. Set KIT to the absolute path of one."
  exec 3<&0
  [ -t 0 ] || exec < /dev/null
  open_state "${RUNBOOKS[@]}"
  create_folders
  verify_kit
  install_tools
  unlock_kit
  decrypt_runbook_data
  if [ "$*" = --backups ]; then
    show_backups
    exit
  fi
  prepare_ssh
  while [ "$_status" = "$RETRY" ]; do
    : > "$KEYS/paused"
    (if [ "$IS_REBUILD" = yes ]; then rebuild_site "${RUNBOOKS[@]}"; else run_phase restore "${RUNBOOKS[@]}"; fi) 4>&-
    _status=$?
  done
  [ "$_status" = 0 ] || exit 1
  printf '\n== The script has reached its end\n'
  show_notes
  [ ! -s "$KEYS/paused" ] || explain 'To be asked again for these skipped steps, run the same command:' "$(< "$KEYS/paused")"
}
