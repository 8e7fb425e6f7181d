# Usage: kubectl get pod NAME -o json | jq -r --arg primary KIND/NAME -f name-pod-owner.jq
# Prints the workload that owns the pod as KIND/NAME, or "same owner" if that is the primary's workload.
(.metadata.ownerReferences[0] // { kind: "Pod", name: .metadata.name })
| if .kind == "ReplicaSet" then "deployment/\(.name | sub("-[^-]+$"; ""))"
  else "\(.kind | ascii_downcase)/\(.name)"
  end
| if . == $primary then "same owner" else . end
