#!/bin/sh
# Waits for a running restore, and prints what the target has. It receives no credentials.
# Arguments: the restore point, the id of the step's folder, the program, the repository's path if it may be mounted
# here, whether the program must match its package, whether other steps will follow, and whether to wait.
point=$1 id=$2 program=$3 path=$4 is_attack=$5 is_shared=$6 waits=$7
for needed in flock gzip perl setsid sha256sum timeout; do
  command -v "$needed" > /dev/null || unable "$needed is not installed"
done
flock -s -w 5 0 < /dev/null > /dev/null 2>&1 || unable 'its flock does not support -w'
case ${mount?} in
  /*) ;;
  *) unable 'its stat does not support %m' ;;
esac

# Another step removes the work folder when it takes the last folder from it.
while :; do
  if [ ! -d "${work:?}" ]; then
    if [ "$is_shared" = true ] && mkdir -m 700 -- "${shared:?}" 2> /dev/null; then work=$shared; fi
    [ -d "$work" ] || mkdir -m 700 -- "$work" || unable "it cannot create $work"
  fi
  if [ ! -O "$work" ] || [ -L "$work" ]; then
    unable "another account owns $work"
  fi
  if [ "$waits" != true ] && ! flock -n 9 9< "$work"; then
    printf '%s\n' "Work: $work" 'Running: true'
    exit 0
  fi
  lock
  [ ! -d "$work" ] || break
done
[ "$(cat "$work/point" 2> /dev/null)" = "$point" ] || remove "$work/tree" "$work/ready" "$work/failure" "$work/outcome"
echo "$point" > "$work/point"
mkdir -p "$work/ready"
echo "Work: $work"

own=$work/ready/$id
if [ -e "$own" ]; then
  [ ! -f "$own" ] || [ -L "$own" ] || echo "Size: $(stat -c %s "$own")"
  echo "Route: $(cat "$work/route" 2> /dev/null)"
  echo "Ready: $(cat "$work/outcome" 2> /dev/null || echo complete)"
  exit 0
fi
# This keeps the work folder until the program has run.
: > "$own.wanted"
[ ! -e "$work/failure" ] || echo "Failure: $(cat "$work/failure")"
rm -f "$work/failure"
[ ! -r "$path/config" ] || echo 'Mounted: true'

if [ -x "$work/bin/$program" ]; then
  echo 'Program: sent'
elif found=$(command -v "$program") && { [ "$is_attack" != true ] || matches_package "$found"; }; then
  echo 'Program: own'
fi
