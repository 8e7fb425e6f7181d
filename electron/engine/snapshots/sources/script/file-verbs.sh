#!/bin/sh
# The requests that every platform on a host uses: facts about the host, and files.
# shellcheck disable=SC2154 # read-script.ts and guards.sh set the variables.

# A path never contains two slashes in a row, so they mark the start of an entry whatever its name is.
entry='//%f %u %g %s %Y %n'

do_facts() {
  uname -n
  uname -s
  uname -m
  # shellcheck source=/dev/null
  (. /etc/os-release && echo "$PRETTY_NAME") 2>/dev/null || echo
  hostname -I 2>/dev/null || echo
  set +f
  cat /etc/ssh/ssh_host_*_key.pub 2>/dev/null || :
}

do_stat() {
  for path; do allow "$path"; done
  stat -c "$entry" "$@"
}

# This also answers for the parents of the scope, because a rebuild creates them with their owners.
do_folders() {
  for path; do
    resolve "$path/."
    case $nl$roots$nl$paths in
      *"$nl$path/"* | *"$nl${real%.}"*) ;;
      *) allow "$path" ;;
    esac
  done
  stat -L -c "$entry" "$@"
}

do_list() {
  allow "$1"
  number "$2"
  find "$1" -maxdepth "$2" -print0 | head -c "$listing_bytes" | xargs -0 -r stat -c "$entry"
}

do_link() {
  allow "$1"
  readlink "$1"
}

do_read() {
  allow "$1"
  [ ! -h "$1" ] || allow "$(readlink -f "$1")"
  [ -f "$1" ] && head -c "$file_bytes" "$1"
}

do_size() {
  allow "$1"
  du -skx "$1"
}

# Lists the files of a data folder in which proxies keep certificates, and applications their keys.
do_search() {
  allow "$1"
  cd -P "$1" || exit
  folder=$PWD
  allow "$folder"
  cd "$folder" || exit
  set +f
  for file in caddy/certificates/*/*/*.crt caddy/certificates/*/*/*.key certificates/*/*/*.crt certificates/*/*/*.key \
    live/*/fullchain.pem live/*/privkey.pem letsencrypt/live/*/fullchain.pem letsencrypt/live/*/privkey.pem \
    acme*.json traefik/acme*.json *.crt *.key *.pem certs/*.crt certs/*.key certs/*.pem ssl/*.crt ssl/*.key ssl/*.pem \
    app.ini conf/app.ini gitea/conf/app.ini custom/conf/app.ini wp-config.php config.php config/config.php \
    LocalSettings.php homeserver.yaml .env; do
    [ -f "$file" ] || continue
    case $(readlink -f "./$file") in "$PWD"/*) printf '%s\0' "$file" ;; esac
  done
}

# Lists the database files near the top of a data folder, each as ENGINE UID GID MODE PATH.
do_database_files() {
  allow "$1"
  cd -P "$1" || exit
  folder=$PWD
  allow "$folder"
  cd "$folder" || exit
  set -- -name ''
  for ending in $(printf '%s\n' "$file_kinds" | cut -d ' ' -f 2); do set -- "$@" -o -name "*$ending"; done
  find . -xdev -maxdepth 3 -name "*$nl*" -prune -o \( "$@" \) -type f -print | sort | head -n 500 | while IFS= read -r file; do
    printf '%s\n' "$file_kinds" | while read -r kind ending header; do
      case $file in *"$ending") ;; *) continue ;; esac
      [ "$(head -c "${#header}" "$file" | tr -d '\000')" != "$header" ] || stat -c "$kind %u %g %a %n" "$file"
    done
  done
}
