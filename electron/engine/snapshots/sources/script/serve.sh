#!/bin/sh
# The end of the read script: it resolves the scope, greets, and answers requests until its input ends.
# shellcheck disable=SC2154 # read-script.ts and guards.sh set the variables.
if [ -n "$restricted" ]; then
  extend_scope
  IFS=$nl
  for path in $paths; do
    resolve "$path"
    roots=$roots$nl$real
    [ ! -h "$path" ] || roots=$roots$nl$(readlink -f "$path")
  done
  unset IFS
fi

printf '\n%s %s %s %s %s\n' "$greeting" "$protocol" "$(date +%s)" "$subject" "$capabilities"

while read -r mark verb count; do
  number "$count"
  [ ${#count} -le 4 ] || refuse "$count"
  set --
  while [ $# -lt "$count" ]; do
    IFS= read -r value || exit
    case $value in
      *\\*)
        # The dot keeps a trailing newline.
        value=$(printf %b. "$value")
        value=${value%.}
        ;;
    esac
    set -- "$@" "$value"
  done
  listed "$verb" "$verbs" || refuse "$verb"
  if [ "$mark" = - ]; then
    "do_$verb" "$@" 4<&0 </dev/null
    exit
  fi
  # The verb runs in a subshell, so it can exit and change variables.
  { errors=$("do_$verb" "$@" 2>&1 >&3 3>&- </dev/null); } 3>&1
  printf '\n%s %s %s\n%s ' "$mark" $? "$errors" "$mark"
done
