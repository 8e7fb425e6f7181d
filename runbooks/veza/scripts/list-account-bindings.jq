# Usage: kubectl get rolebindings,clusterrolebindings -A -o json | jq -r --arg ns NAMESPACE --arg account NAME -f list-account-bindings.jq
# Prints each binding that grants rights to the service account: directly, by its user name, or by its namespace's group.
.items[]
| .metadata.namespace as $own
| select(any(.subjects[]?;
    (.kind == "ServiceAccount" and (.namespace // $own) == $ns and .name == $account)
    or .name == "system:serviceaccount:\($ns):\($account)"
    or .name == "system:serviceaccounts:\($ns)"))
| "\(.kind)/\(.metadata.name)"
