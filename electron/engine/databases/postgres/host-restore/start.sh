#!/bin/sh
# Runs the restore in a session of its own, so that it outlasts the connection, and prints its result.
# Arguments: its script, and the arguments of that. Stdin has the repository's passphrase in base64, or an empty line.
# shellcheck disable=SC2154 # common.sh sets the variables.
script=$1
shift
read -r passphrase
if [ -n "$passphrase" ]; then
  # printf is built into the shell, so its arguments are not visible to other processes.
  PGBACKREST_REPO1_CIPHER_PASS=$(printf %s "$passphrase" | base64 -d)
  export PGBACKREST_REPO1_CIPHER_PASS PGBACKREST_REPO1_CIPHER_TYPE=aes-256-cbc
fi
# The restore inherits the lock, and this script then waits for it.
lock
setsid -f env -u BLACKSTART_STEP BLACKSTART_WORK="$work:" sh -c "$script" sh "$state" "$PGPORT" "$@" \
  < /dev/null > /dev/null 2>&1
exec 9>&-
lock
cat "$state/result" 2> /dev/null || :
