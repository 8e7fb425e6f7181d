#!/bin/sh
# Finds the server's folders, waits for a running restore, and prints its result. It changes no data.
# shellcheck disable=SC2154 # common.sh sets the variables.
lock
if [ -e "$state/swapped" ]; then
  echo "Swapped: $(cat "$state/swapped")"
else
  query postgres -c 'SHOW data_directory' -c "SELECT setting FROM pg_config WHERE name = 'BINDIR'" -c 'SHOW config_file' \
    -c "SELECT current_setting('server_version_num')::int / 10000" > "$state/paths" || no_answer
  read_paths
  if ! is_disposable; then
    echo 'Occupied: true'
    exit
  fi
  require_no_archiving
fi
echo "Major: $major"
printf 'Decompresses: '
for program in gzip bzip2 xz zstd lz4; do
  ! command -v "$program" > /dev/null || printf '%s ' "$program"
done
echo
cat "$state/result" 2> /dev/null || :
