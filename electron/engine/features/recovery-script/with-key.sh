#!/bin/bash
# Runs borg, duplicity or gpg with a backup's key. Arguments: the file with the secret, and the command.
# As in a restore test, the content tells a key from a passphrase. The passphrase of a key is in FILE_passphrase.
set -e
secret=$1 program=$2
shift 2
passphrase=${secret}_passphrase
[ -e "$passphrase" ] || passphrase=/dev/null

# An import would write to a repository that stores its own key, so it is only done if Borg misses the key file.
import_paper_key() {
  borg list --last 1 "$1" 2>&1 >/dev/null | grep -qF "$BORG_KEY_FILE" || return 0
  sed -nE 's/^ *(id|[0-9]+) *: *//p' "$secret" | borg key import --paper "$1" >/dev/null
}

case $program in
  gpg)
    gpg --batch --quiet --import "$secret" 2>/dev/null || passphrase=$secret
    set -- --batch --no-symkey-cache --pinentry-mode=loopback --passphrase-file="$passphrase" "$@"
    ;;
  duplicity)
    PASSPHRASE=$(cat "$secret")
    export PASSPHRASE
    ;;
  borg)
    BORG_PASSPHRASE=$(cat "$passphrase")
    export BORG_PASSPHRASE
    if grep -q '^BORG_KEY ' "$secret"; then
      export BORG_KEY_FILE=$secret
    elif grep -qE '^ *id *: *[0-9]+ */' "$secret"; then
      export BORG_KEY_FILE=$secret.imported
      location=${!#}
      [ "$1" = list ] || location=${location%::*}
      import_paper_key "$location"
    else
      BORG_PASSPHRASE=$(cat "$secret")
    fi
    ;;
esac
exec "$program" "$@"
