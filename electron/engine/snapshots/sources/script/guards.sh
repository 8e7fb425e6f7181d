#!/bin/sh
# The start of the read script: the checks that every verb applies to its arguments.
# $restricted is set in a forced command. An ordinary login can read everything anyway.
# shellcheck disable=SC2154 # read-script.ts sets the variables.
set -f
cd / || exit
nl='
'
roots=
export LC_ALL=C
export PATH="$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin:/snap/bin"

refuse() {
  printf 'not allowed: %s\n' "$1" >&2
  exit "$refused_status"
}

word() {
  case $1 in '' | [!A-Za-z0-9]* | *[!A-Za-z0-9_.:/@+-]*) refuse "$1" ;; esac
}

number() {
  case $1 in '' | *[!0-9]*) refuse "$1" ;; esac
}

# Succeeds if $1 is one of the lines of $2.
listed() {
  case $1 in '' | *"$nl"*) return 1 ;; esac
  case $nl$2$nl in
    *"$nl$1$nl"*) return 0 ;;
    *) return 1 ;;
  esac
}

member() {
  [ -z "$restricted" ] || listed "$1" "$2" || refuse "$1"
}

# Sets $real to the path with the links in its parent folders resolved.
resolve() {
  real=$1
  if cd -P "${1%/*}/" 2>/dev/null; then
    real=${PWD%/}/${1##*/}
    cd / || exit
  fi
}

# Refuses a path that is not absolute and normalised, or is outside the scope.
allow() {
  case $1/ in / | [!/]* | *//* | */./* | */../*) refuse "$1" ;; esac
  [ -n "$restricted" ] || return 0
  resolve "$1"
  IFS=$nl
  for root in $roots; do
    case $real/ in
      "$root"/*)
        unset IFS
        return 0
        ;;
    esac
  done
  refuse "$1"
}

# Succeeds if nothing is at the absolute path $1. A folder that may not be searched does not prove that, and neither
# does an entry that is listed but cannot be examined, such as a lost mount.
is_missing() (
  path=$(readlink -m "$1" 2>/dev/null) || path=$1
  [ ! -e "$path" ] || exit 1
  until [ -e "${path%/*}/." ] || [ -e "${path%/*}" ]; do path=${path%/*}; done
  [ ! -d "${path%/*}/" ] || [ -x "${path%/*}/" ] || exit 1
  set +f
  for listed in "${path%?}"?*; do [ "$listed" != "$path" ] || exit 1; done
)

# Drops the errors about entries that were deleted during a listing. Programs only report the errno as libc's text, with
# their own words around it. Any other line stays, and makes the listing incomplete.
without_deleted() {
  grep -avE ': No such file or directory[^/:]*$'
}

# A platform redefines this to add what changes between logins to the scope.
extend_scope() {
  :
}

# Runs $script in a container. Arguments: CONTAINER_ENGINE CONTAINER [ARGUMENT...]
# The server's arguments can have its password, so they are passed in a variable.
read_in_container() {
  runner=$1 container_id=$2
  shift 2
  if [ -n "$needs_command" ]; then
    BLACKSTART_COMMAND=$("$runner" container inspect --format '{{range .Args}}{{println .}}{{end}}' "$container_id") \
      "$runner" exec -e BLACKSTART_COMMAND "$container_id" sh -c "$script" "$@"
  else
    "$runner" exec "$container_id" sh -c "$script" "$@"
  fi
}
