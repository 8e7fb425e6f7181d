#!/bin/bash
# `relay PORT ADDRESS...` connects to the first address that accepts, prints `+`, and then copies in both directions
# until either side closes. It runs in the network of a throwaway host.
port=$1
shift
# The caller cannot tell stderr from the data.
exec 2>/dev/null

connect() {
  for address; do
    command exec 3<>"/dev/tcp/$address/$port" && return
  done
  return 1
}

connect "$@" || exit
printf +
exec 4<&0
cat <&4 >&3 &
upload=$!
cat <&3 &
download=$!
wait -n
kill "$upload" "$download"
exit 0
