# Usage: jq -s -f summarise-audit-trail.jq audit-trail.ndjson
# Prints each audit type with its number of entries, and the times of the first and the last one.
group_by(.audit_type)[]
| [.[0].audit_type, length, (map(._time) | min, max)]
