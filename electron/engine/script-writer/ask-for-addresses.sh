#!/bin/bash
# shellcheck disable=SC2154 # The recovery script sets the variables.

# Sets ADDRESSES. Each line of the file $1 has an old address and the files that use it.
ask_for_addresses() {
  local _old _where _name _lines _line _byte='(25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])'
  local _form="^(${_byte}[.]){3}$_byte$|^[[:xdigit:]]{0,4}(:[[:xdigit:]]{0,4}){2,7}$"
  mapfile -t _lines < "$1" || return
  ADDRESSES=,
  for _line in "${_lines[@]}"; do
    read -r _old _where <<< "$_line"
    _name=ADDRESS_FOR_${_old//[^[:alnum:]]/_}
    for (( ; ; )); do
      ask_for site "$_name" "the address that replaces $_old in $_where. Use a private one if that was private, or the same to keep it"
      [[ ! ${!_name} =~ $_form ]] || break
      explain 'That is not an IP address.'
      rm "$STATE/answers/site.$_name"
    done
    ADDRESSES+=$_old=${!_name},
  done
}
