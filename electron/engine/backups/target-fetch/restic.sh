#!/bin/sh
# Lists or restores a snapshot. Arguments: `list` and the repository id, or `restore` and the size; then the snapshot
# and restic's options. Stdin has the password in base64, if any, and then a line for each environment variable.
task=$1 expected=$2 snapshot=$3
shift 3
unset RESTIC_REPOSITORY_FILE RESTIC_PASSWORD RESTIC_PASSWORD_FILE RESTIC_PASSWORD_COMMAND AWS_SESSION_TOKEN
read -r encoded
while IFS= read -r variable; do
  export "${variable?}"
done
# printf is built into the shell, so its arguments are not visible to other processes.
password() {
  printf %s "$encoded" | base64 -d
}
lock
set -- "$@" --no-lock --no-cache
if [ -n "$encoded" ]; then set -- "$@" --password-file /dev/stdin; else set -- "$@" --insecure-no-password; fi
[ ! -s "${work:?}/ca.pem" ] || set -- "$@" --cacert "$work/ca.pem"

if [ "$task" = list ]; then
  config=$(password | timeout 30 restic cat config "$@" 2> "$work/errors") || {
    echo 'the store did not answer' >> "$work/errors"
    failed restic
  }
  case $config in
    *\""$expected"\"*) ;;
    *) unable 'it finds a repository with another id at that location' ;;
  esac
  password | restic ls --json "$snapshot" "$@" > "$work/listing" 2> "$work/errors" &
  follow $! 0 || failed restic
  exit 0
fi

# From 0.17, restic verifies the files that exist, and fetches only what is missing.
restic restore --help | grep -q -- --overwrite || remove "$work/tree"
mkdir -p "$work/tree"
# This marks the top folder as one that the snapshot does not record.
touch "$work/tree"
need_space $((expected - $(du -sb "$work/tree" | cut -f 1)))
password | restic restore "$snapshot" --target "$work/tree" --verify --quiet "$@" > /dev/null 2> "$work/errors" &
follow $! 0 || failed restic
