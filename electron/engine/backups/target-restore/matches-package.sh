#!/bin/sh
# After an attack, a backup program is only used if it has not been changed. Argument: its path.
matches_package() {
  file=$(readlink -f "$1")
  if package=$(dpkg-query -S "$file" 2> /dev/null); then
    ! dpkg --verify "${package%%:*}" | has_changed_file
  else
    rpm -qf "$file" > /dev/null 2>&1 && ! rpm -Vf "$file" | has_changed_file
  fi
}

# Settings are meant to be edited, and a restore passes its own.
has_changed_file() {
  grep -v '^[^ ]*  *c /' | grep -q '^..5'
}
