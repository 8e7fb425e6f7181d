# Usage: kubectl get backups.velero.io -o json | jq -er --arg before TIME -f select-velero-backup.jq
# Prints the name of the latest backup that completed before TIME.
.items
| map(select(.status.phase == "Completed" and .status.completionTimestamp < $before))
| max_by(.status.completionTimestamp).metadata.name
