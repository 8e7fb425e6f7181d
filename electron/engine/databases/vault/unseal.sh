#!/bin/sh
# Unseals the server with the key on stdin, which the unseal keys have reconstructed.
# Vault only takes shares. The key followed by any number is a share of a constant polynomial, so no custodian's share is sent.
vault=$BLACKSTART_CLIENT
key=$(od -An -v -tx1 | tr -d ' \n')

send_shares() {
  threshold=$(status | field t)
  "$vault" operator unseal -reset >/dev/null || return
  [ "$threshold" != 1 ] || printf %s "$key" | "$vault" write sys/unseal key=- >/dev/null || return
  number=1
  while [ "$threshold" != 1 ] && [ "$number" -le "$threshold" ]; do
    printf '%s%02x' "$key" "$number" | "$vault" write sys/unseal key=- >/dev/null || return
    number=$((number + 1))
  done
}
is_serving() {
  now=$(status)
  [ "$(printf '%s\n' "$now" | field sealed)" = false ] || return
  [ "$(printf '%s\n' "$now" | field ha_enabled)" = false ] || [ "$(printf '%s\n' "$now" | field is_self)" = true ]
}

if [ "$(status | field initialized)" != true ]; then
  echo 'Vault has no data, so there is nothing to unseal.' >&2
  exit 1
fi
# After a restore, the server seals itself a moment later.
tries=0
until is_serving; do
  if [ "$(status | field sealed)" = true ] && ! send_shares && [ "$tries" -ge 3 ]; then
    echo 'Vault rejects the unseal keys. If it was rekeyed, use the keys of this restore point: vault operator unseal' >&2
    exit 1
  fi
  if [ $((tries += 1)) -gt 90 ]; then
    echo 'Vault has not become the active node. A copy of the data folder of a cluster needs a peers.json.' >&2
    exit 1
  fi
  sleep 1
done
echo 'Vault is unsealed.'
