# Usage: kubectl get pods,nodes -o json | jq --arg pod NAME -f check-node-down.jq
# Prints true if the pod is assigned to a node that is not ready.
.items
| map(select(.metadata.name == $pod).spec.nodeName // empty) as $assigned
| map(select(any(.status.conditions[]?; .reason == "KubeletReady")).metadata.name) as $ready
| ($assigned - $ready | length) > 0
