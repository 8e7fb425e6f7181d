# Usage: kubectl get pods -o json | jq --arg claim NAME -f find-claim-node.jq
# Prints the nodes that mount the claim. The list ends with an empty name, which lets the scheduler choose.
[(.items[].spec | select(any(.. | .claimName?; . == $claim)).nodeName), ""]
