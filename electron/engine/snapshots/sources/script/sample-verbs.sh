#!/bin/sh
# The requests that compare production with backups while a system is added. A forced command does not have them.
# shellcheck disable=SC2154 # sampling.ts and database-verbs.ts set the variables.

do_sample() {
  allow "$1"
  cd -P "$1" || exit
  find . -xdev -type f -print0 | head -c "$sample_bytes" | xargs -0 -r stat -c '//%s %Y %W %n' 2>/dev/null || :
}

# Arguments: DATABASE_ENGINE DATABASE [CONTAINER_ENGINE PROJECT SERVICE | PORT]
do_tables() {
  reader "$1"
  if [ "$3" = docker ] || [ "$3" = podman ]; then
    by=label=com.docker.compose
    id=$("$3" ps -q --filter "$by.project=$4" --filter "$by.service=$5" | head -n 1)
    read_in_container "$3" "$id" tables "$2" || "$3" exec -u "${account:?}" "$id" sh -c "$script" tables "$2"
  elif [ -n "$account" ]; then
    runuser -u "$account" -- sh -c "$script" tables "$2"
  else
    BLACKSTART_PORT=$3 sh -c "$script" tables "$2"
  fi
}

# Arguments: URL ADDRESS
do_page() {
  # shellcheck disable=SC2086 # The options are a list.
  curl $page_options --noproxy '*' --connect-to "::$2:" --url "$1" | head -c "$page_bytes"
}
