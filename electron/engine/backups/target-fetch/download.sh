#!/bin/sh
# Downloads the rest of an archive, and prints its digests. Arguments: its size, the possible sizes of its parts in
# the store, and the digest algorithms. Stdin has the URL, as a configuration file of curl.
size=$1 part_sizes=$2
shift 2
config=$(cat)
lock
cd "${work:?}" || exit
[ ! -s ca.pem ] || config="$config
cacert = ca.pem"
remove tree
touch archive
have=$(stat -c %s archive)
need_space $((2 * size - have))
tries=0 start=$have
while [ "$have" -lt "$size" ]; do
  # printf is built into the shell, so its arguments are not visible to other processes.
  printf '%s\n' "$config" | curl -q -K - -fsS --globoff --path-as-is --connect-timeout 10 --speed-time 60 \
    --continue-at "$have" -o archive -w '%{http_code}' > code 2> errors &
  follow $! "$have"
  ! grep -q '^3' code || unable 'the store redirects its requests'
  before=$have
  have=$(stat -c %s archive)
  echo "Bytes: $have" || exit
  tries=$((have > before ? 0 : tries + 1))
  # A store that has never answered is not worth waiting for.
  if [ "$tries" -ge $((have > 0 ? 6 : 1)) ]; then
    [ "$have" -gt "$start" ] || failed 'the download'
    echo "Stalled: $(head -n 1 errors)"
    exit 0
  fi
  sleep $((tries * 2))
done
[ "$have" = "$size" ] || unable 'the download is larger than the archive'

for algorithm; do
  echo "$algorithm: $("${algorithm}sum" < archive | cut -d ' ' -f 1)" &
done
for part in $part_sizes; do
  SHELL=/bin/sh split -b "$part" --filter=md5sum archive | sed "s/ .*//; s/^/$part: /"
done > parts
wait
cat parts
