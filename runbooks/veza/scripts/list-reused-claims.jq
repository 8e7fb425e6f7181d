# Usage: kubectl create --dry-run=client -f MANIFESTS -o json | jq -sc -f list-reused-claims.jq
# Prints the PersistentVolumeClaims that the manifests mount but do not create.
[.. | .claimName? // empty] - [.. | select(.kind? == "PersistentVolumeClaim") | .metadata.name]
