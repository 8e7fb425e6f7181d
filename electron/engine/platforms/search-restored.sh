#!/bin/sh
# The requests that search the small text files of a rebuilt host. They never print a file's content.

# Runs $program with the files. Logs, mail, libraries and a cache that Samba rewrites are left out.
# Arguments: DEPTH FOLDER...
visit_small_files() {
  depth=$1
  shift
  timeout 10 find -H "$@" -xdev -maxdepth "$depth" \( -name '*.blackstart-*' -o -name .git -o -name .cache \
    -o -name node_modules -o -name vendor -o -name site-packages -o -name Maildir -o -path /var/mail \
    -o -name log -o -name logs \) -prune -o -type f -size -256k ! -name '*[._]log' ! -name '*[._]log[.-]*' \
    ! -name 'known_hosts*' ! -name '*history' ! -name dns_update_cache -exec sh -c "$program; :" "$wanted" {} +
}

# Fails if it is incomplete. Settings are near the top, so those levels are then searched by themselves.
search_small_files() {
  for folder; do
    shift
    if [ -e "$folder" ]; then set -- "$@" "$folder"; fi
  done
  if [ $# -eq 0 ] || visit_small_files 99 "$@"; then return; fi
  echo
  visit_small_files 3 "$@"
  return 1
}

# Prints PATH:LINE:ADDRESS. Arguments: ADDRESS_LINES FOLDER...
do_find_addresses() {
  # shellcheck disable=SC2016 # The inner shell expands these.
  wanted=$1 program='grep -HInowF -m 5 -e "$0" "$@"'
  shift
  search_small_files "$@"
}

# Prints the output of sha256sum. Arguments: PATTERN FOLDER...
do_find_keys() {
  # shellcheck disable=SC2016 # The inner shell expands these.
  wanted=$1 program='grep -IlE -e "$0" "$@" | while IFS= read -r file; do sha256sum "$file"; done'
  shift
  search_small_files "$@"
}
