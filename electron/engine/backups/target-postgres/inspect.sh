#!/bin/sh
# Finds the server's folders, waits for a running restore, and prints its result. It changes no data.
# shellcheck disable=SC2154 # common.sh sets the variables.
lock
if [ -e "$state/swapped" ]; then
  echo "Swapped: $(cat "$state/swapped")"
else
  require_disposable
  query postgres -c 'SHOW data_directory' -c "SELECT setting FROM pg_config WHERE name = 'BINDIR'" -c 'SHOW config_file' \
    -c "SELECT current_setting('server_version_num')::int / 10000" > "$state/paths" || unable 'its server does not answer'
  read_paths
fi
[ "$major" -ge 12 ] || unable 'its PostgreSQL is older than 12'
echo "Major: $major"
cat "$state/result" 2> /dev/null || :
