# Usage: cat USER.json CREDENTIALS.json | jq -s --argjson since EPOCH_SECONDS -f verify-rotation.jq
# Prints true if the Keycloak user is disabled and its password was set after that time.
.[0].enabled == false
and any(.[1][]; .type == "password" and .createdDate / 1000 > $since)
