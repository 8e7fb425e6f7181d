#!/bin/sh
# Follows login.sh. Prints NAME:VALUE lines.
# shellcheck disable=SC2154 # login.sh sets `state` and `port`.
echo "client:${BLACKSTART_CLIENT##*/}"
echo "port:$port"
for name in version type recovery_seal storage_type sealed t n cluster_id; do
  echo "$name:$(printf '%s\n' "$state" | field "$name")"
done
configuration | awk '
  /^[^#]*(storage|backend)/ { is_storage = 1 }
  is_storage && match($0, /^[^#]*path"?[ \t]*[=:][ \t]*"/) { path = substr($0, RLENGTH + 1); sub(/".*/, "", path); print "path:" path; exit }
  /}/ { is_storage = 0 }'
echo "now:$(date +%s)"
