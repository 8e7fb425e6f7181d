#!/bin/sh
# Fills in what the staged settings must know about the target. It follows functions.sh and target-verbs.sh.
# shellcheck disable=SC2154 # The caller sets the variables.
cd "$settings" || exit
operator=$(do_operator)
account=${operator% *}
port=${operator#* }
echo "$account" > plan/operator
echo "${port:=22}" > plan/port
[ "$attack" != yes ] || echo yes > plan/locked
sed -i "1s/.*/account='$account'/; 2s/.*/port=$port/" "root$state/recovery-login.sh"

# Arguments: OLD FILE...
replace_interface() {
  old=$1
  shift
  if [ $# = 0 ] || do_interfaces | grep -qxF "$old"; then return; fi
  now=$(do_interfaces | sed -n 1p)
  for _ in 1 2; do sed -Ei "s/(^|[^[:alnum:]_+-])$old($|[^[:alnum:]_+-])/\\1$now\\2/g" -- "$@"; done
  echo "The network interface $old is replaced with $now."
}
