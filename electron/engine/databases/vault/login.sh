#!/bin/sh
# Finds the server on this machine, and exports VAULT_ADDR and BLACKSTART_CLIENT. Nothing here needs a token.
# An inherited address is never used, because on a rebuilt host it can name production.
BLACKSTART_CLIENT=$(PATH=$PATH:/usr/local/bin command -v vault || PATH=$PATH:/usr/local/bin command -v bao) || {
  echo 'Neither vault nor bao was found.' >&2
  exit 1
}
unset BAO_ADDR VAULT_AGENT_ADDR VAULT_NAMESPACE VAULT_CACERT VAULT_CAPATH VAULT_FORMAT VAULT_PROXY_ADDR
# The certificate is for the public name, and the connection stays on this machine.
export BLACKSTART_CLIENT VAULT_SKIP_VERIFY=true VAULT_MAX_RETRIES=0 VAULT_DISABLE_REDIRECTS=true no_proxy='*' NO_PROXY='*'
configuration() {
  for file in /etc/vault.d/* /etc/vault/* /etc/openbao/* /vault/config/* /openbao/config/*; do
    case $file in *.hcl | *.json) [ ! -r "$file" ] || awk 1 "$file" ;; esac
  done
}
ports() {
  [ -z "$BLACKSTART_PORT" ] || exec echo "$BLACKSTART_PORT"
  configuration | sed -nE 's/^[^#]*[^_a-z]address"?[[:space:]]*[=:][[:space:]]*"[^"/]*:([0-9]+)".*/\1/p'
  echo 8200
}
# It exits with 2 while the server is sealed.
status() {
  VAULT_CLIENT_TIMEOUT=10 "$BLACKSTART_CLIENT" status -format=json </dev/null 2>/dev/null || [ $? = 2 ]
}
# Prints a value of the JSON on stdin, as the client formats it.
field() {
  sed -nE "s/^ *\"$1\": \"?([^\",]*)\"?,?\$/\\1/p" | head -n 1
}
find_server() {
  for port in $(ports); do
    for host in 127.0.0.1 $(hostname -I 2>/dev/null || hostname -i 2>/dev/null); do
      case $host in *:*) host=[$host] ;; esac
      for scheme in https http; do
        export VAULT_ADDR="$scheme://$host:$port"
        # shellcheck disable=SC2034 # The script that follows this one reads it.
        state=$(status) && return
      done
    done
  done
  return 1
}
find_server || {
  echo 'No Vault server answers on this machine.' >&2
  exit 1
}
