#!/bin/sh
# Restores the snapshot on stdin. $1 is the name under which the previous data is kept.
# Only an unsealed server takes a snapshot. So a new one is initialised with throwaway keys, which the restore replaces.
# shellcheck disable=SC2154 # login.sh sets `state`.
set -e
umask 077
vault=$BLACKSTART_CLIENT
kept=nothing
# These keys outlast an interrupted attempt. They only open the empty server.
throwaway=/var/tmp/blackstart-vault-$(id -u)
snapshot=$(mktemp /var/tmp/blackstart-snapshot.XXXXXX)
trap 'rm -f "$snapshot"' EXIT
cat >"$snapshot"
export VAULT_CLIENT_TIMEOUT=3600

if [ "$(printf '%s\n' "$state" | field storage_type)" != raft ]; then
  echo 'Only a Vault with Raft storage can restore a snapshot.' >&2
  exit 1
fi
if [ "$(printf '%s\n' "$state" | field initialized)" = false ]; then
  case $(printf '%s\n' "$state" | field recovery_seal) in
    true) set -- "$1" -recovery-shares=1 -recovery-threshold=1 ;;
    *) set -- "$1" -key-shares=1 -key-threshold=1 ;;
  esac
  rm -f "$throwaway"
  (set -C && "$vault" operator init -format=json "$2" "$3" >"$throwaway")
fi
if [ -f "$throwaway" ] && [ -O "$throwaway" ]; then
  if [ "$(status | field sealed)" = true ] && [ "$(status | field recovery_seal)" != true ]; then
    sed -n '/"unseal_keys_hex"/ { n; p; }' "$throwaway" | tr -dc 0-9a-f | "$vault" write sys/unseal key=- >/dev/null
  fi
  VAULT_TOKEN=$(field root_token <"$throwaway")
  export VAULT_TOKEN
elif [ "$(printf '%s\n' "$state" | field sealed)" = false ] && "$vault" token lookup >/dev/null 2>&1; then
  kept=/var/tmp/vault-$1.snap
  (set -C && : >"$kept")
  "$vault" operator raft snapshot save "$kept"
else
  echo 'Vault already has data. To replace it, unseal it and give the target a token in "password". Or stop it, empty its data folder, and start it.' >&2
  exit 1
fi

# The server first has to elect itself.
tries=0
until "$vault" token lookup >/dev/null 2>&1 || [ $((tries += 1)) -gt 60 ]; do
  sleep 1
done
"$vault" operator raft snapshot restore -force "$snapshot"
# The restore goes on in the background. It has ended once the throwaway token is gone.
tries=0
while [ "$kept" = nothing ] && "$vault" token lookup >/dev/null 2>&1; do
  if [ $((tries += 1)) -gt 1800 ]; then
    echo 'Vault has not applied the snapshot. See its log.' >&2
    exit 1
  fi
  sleep 1
done
rm -f "$throwaway"
echo "Kept: $kept"
