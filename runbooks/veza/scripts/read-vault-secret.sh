# Usage: bash read-vault-secret.sh VAULT_PATH < TOKEN
# Succeeds if the token can read database-url at that path. The value is not printed.
set -euo pipefail

VAULT_TOKEN=$(cat)
export VAULT_TOKEN
if error=$(vault kv get -field=database-url "$1" 2>&1 >/dev/null); then exit 0; fi
if [[ $error == *'Code: 403'* ]]; then error="Invalid credentials for $1"; fi
echo "$error" >&2
exit 1
