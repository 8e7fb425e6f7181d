#!/bin/bash
# How a recovery script asks the operator, and records its progress. Answers are read from descriptor 3.
# shellcheck disable=SC2154 # session.sh and recover.sh set the variables.
RETRY=75

explain() {
  printf '%s\n' "$@"
}

stop_with() {
  explain "$@" >&2
  exit 1
}

read_answer() {
  for (( ; ; )); do
    printf '%s> ' "$1" >&2
    read -r -u 3 ANSWER || stop_with '' 'The input has ended.'
    [[ $ANSWER == '!'* ]] || return 0
    (eval "${ANSWER#!}") >&2
  done
}

# Arguments: QUESTION CHOICE...
choose() {
  local _choice
  for (( ; ; )); do
    read_answer "$1 [$(printf '%s/' "${@:2}")quit]"
    [ "$ANSWER" != quit ] || exit 1
    for _choice in "${@:2}"; do [ "$ANSWER" != "$_choice" ] || return 0; done
  done
}

# All steps with the same scope share the answer. Arguments: SCOPE VARIABLE MEANING [optional]
ask_for() {
  local _file=$STATE/answers/$1.$2
  while [ ! -e "$_file" ]; do
    explain "Enter $3." >&2
    read_answer "$2"
    [ ! -d "$COPIES/runbooks" ] || ANSWER=${ANSWER/#"$KIT/runbooks/added"/"$COPIES/runbooks"}
    ANSWER=${ANSWER//"$COPIES"/@copies@}
    [ -z "$ANSWER${4-}" ] || printf '%s\n' "${ANSWER//"$WORK"/@work@}" > "$_file"
  done
  ASKED+=("$_file")
  # The temporary folders have other names when the recovery is resumed.
  printf -v "$2" %s "$(sed "s|@copies@|$COPIES|g; s|@work@|$WORK|g" "$_file")"
}

load_answers() {
  local _file
  for _file in "$STATE"/answers/{site,"$RUNBOOK"}.*; do
    [ ! -e "$_file" ] || printf -v "${_file##*.}" %s "$(< "$_file")"
  done
}

# The finished steps belong to one target, so it cannot change after the fence.
forget_answers() {
  local _file
  if [ "$IS_REBUILD" = yes ] && ! is_done fence; then rm -f "$STATE"/{done,answers}/*; fi
  for _file in "${ASKED[@]}"; do
    case $_file in *SERVER | *.CONTEXT) ;; *) rm -f "$_file" ;; esac
  done
  rm -f "${RAM:?}"/*
}

is_done() {
  [ -e "$STATE/done/$1" ]
}

mark_done() {
  : > "$STATE/done/$1" || exit
}

# Arguments: NUMBER TITLE
begin_step() {
  STEP=$RUNBOOK.$1
  STEP_TITLE="$RUNBOOK, step $1: $2"
  ! is_done "$STEP" && printf '\n== %s\n' "$STEP_TITLE"
}

end_step() {
  mark_done "$STEP"
}

# It follows a command instead of wrapping it, because a condition would turn off set -e inside a function.
must_succeed() {
  local _status=$?
  [ "$_status" != 0 ] || return 0
  explain "FAILED with exit status $_status, in line ${BASH_LINENO[0]}: $STEP_TITLE" \
    'retry repeats the step. change first asks again for its answers, and keeps the data that is already restored.' \
    'ignore continues with the next command. To look around, type ! and a command.' >&2
  choose 'The command failed.' retry change ignore
  [ "$ANSWER" != change ] || forget_answers
  [ "$ANSWER" = ignore ] || exit "$RETRY"
  echo "ACTION NEEDED: you ignored a failure in $STEP_TITLE" >> "$STATE/notes"
}

# Shows the commands that follow in this file. A release that is skipped is offered again the next time.
confirm_step() {
  sed -nE "1,${BASH_LINENO[0]}d; /^ +end_step$/q; s/; must_succeed$//; /^ *(ask_for|for \(\(|is_as_expected|done$)/!p" "$SCRIPT"
  choose "$1" yes skip
  [ "$ANSWER" = skip ] || return 0
  if [ "$PHASE" = release ]; then
    echo "$STEP_TITLE" >> "$KEYS/paused"
  else
    echo "You skipped $STEP_TITLE" >> "$STATE/notes"
    end_step
  fi
  return 1
}

is_as_expected() {
  explain "The exit status is $?. $1"
  choose 'Is the result as expected?' yes repeat
  [ "$ANSWER" = yes ]
}

save_notes() {
  grep -ahE '^(ACTION NEEDED|Warning): ' "$KEYS/output" | grep -v 'known hosts' >> "$STATE/notes"
}

show_notes() {
  save_notes
  awk '!seen[$0]++' "$STATE/notes"
}
