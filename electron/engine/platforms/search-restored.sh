#!/bin/sh
# The requests that search the small text files of a rebuilt host. They never print a file's content.

# Runs $program with the files in the folders. Logs, mail, libraries and a cache that Samba rewrites are left out.
# Each batch prints an empty line, which shows that the search makes progress.
search_small_files() {
  for folder; do
    shift
    if [ -e "$folder" ]; then set -- "$@" "$folder"; fi
  done
  [ $# -eq 0 ] || find -H "$@" -xdev \( -name '*.blackstart-*' -o -name .git -o -name .cache \
    -o -name node_modules -o -name vendor -o -name site-packages -o -name Maildir -o -path /var/mail \
    -o -name log -o -name logs \) -prune -o -type f -size -256k ! -name '*[._]log' ! -name '*[._]log[.-]*' \
    ! -name 'known_hosts*' ! -name '*history' ! -name dns_update_cache -exec sh -c "$program; echo" "$wanted" {} +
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
