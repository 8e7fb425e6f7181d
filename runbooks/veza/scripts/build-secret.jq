# Usage: vault kv get -field=data -format=json PATH | jq --arg name NAME -f build-secret.jq
# Prints a Kubernetes Secret with the values from Vault.
{
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: $name },
  data: map_values(@base64)
}
