#!/bin/sh
# Checks the target before it receives any credentials. Arguments: the folder for files from the laptop, what identifies
# the data, a path that must be readable, and the programs. Stdin has the store's CA certificates, if they are private.
streamed=$1 identity=$2 path=$3
shift 3
certificates=$(cat)
for program in "$@" gzip flock xargs; do
  command -v "$program" > /dev/null || unable "$program is not installed"
done
# Arguments: a feature that BusyBox may lack, and a command that uses it.
need() {
  feature=$1
  shift
  "$@" < /dev/null > /dev/null 2>&1 || unable "its $1 does not support $feature"
}
need --xattrs tar --xattrs --acls --warning=no-timestamp --version
need -printf find / -maxdepth 0 -printf ''
need -f stat -f -c '%a %S' /
need iflag dd iflag=skip_bytes,count_bytes,nofollow status=none
need --filter split -b 1 --filter=:
need -b du -sb /dev/null
need -w flock -s -w 5 0
[ -r "$path" ] || unable "it cannot read $path"
[ -z "$(ls -A "$streamed" 2> /dev/null)" ] || unable 'an earlier attempt has already sent some of the files'

set -e
# The next attempt only keeps a staging folder that has the first of these.
mkdir -p -- "$streamed" "${work:?}"
lock
[ "$(cat "$work/identity" 2> /dev/null)" = "$identity" ] || remove "$work/archive" "$work/tree" "$work/filtered"
echo "$identity" > "$work/identity"
printf %s "$certificates" > "$work/ca.pem"
