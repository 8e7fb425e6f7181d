#!/bin/sh
# After an attack, a backup program is only used if it has not been changed. Argument: its path.
matches_package() {
  file=$(readlink -f "$1")
  if package=$(dpkg-query -S "$file" 2> /dev/null); then
    ! dpkg --verify "${package%%:*}" | grep -q '^..5'
  else
    rpm -qf "$file" > /dev/null 2>&1 && ! rpm -Vf "$file" | grep -q '^..5'
  fi
}
