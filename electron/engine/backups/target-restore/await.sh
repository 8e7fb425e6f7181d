#!/bin/sh
# Waits for a running restore, and prints what the target has. It receives no credentials.
# Arguments: the restore point, the id of the step's folder, the program, the repository's path if it may be mounted
# here, whether the program must match its package, and whether other steps will follow.
point=$1 id=$2 program=$3 path=$4 is_attack=$5 is_shared=$6
for needed in flock gzip perl setsid timeout xargs; do
  command -v "$needed" > /dev/null || unable "$needed is not installed"
done
# Arguments: a feature that BusyBox may lack, and a command that uses it.
need() {
  feature=$1
  shift
  "$@" < /dev/null > /dev/null 2>&1 || unable "its $1 does not support $feature"
}
need -w flock -s -w 5 0
need iflag dd iflag=skip_bytes,count_bytes,nofollow status=none
case ${mount?} in
  /*) ;;
  *) unable 'its stat does not support %m' ;;
esac

if [ ! -d "${work:?}" ]; then
  if [ "$is_shared" = true ] && mkdir -m 700 -- "${shared:?}" 2> /dev/null; then work=$shared; fi
  [ -d "$work" ] || mkdir -m 700 -- "$work" || exit
fi
if [ ! -O "$work" ] || [ -L "$work" ]; then
  unable "another account owns $work"
fi
lock
[ "$(cat "$work/point" 2> /dev/null)" = "$point" ] || remove "$work/tree" "$work/ready" "$work/failure"
echo "$point" > "$work/point"

if [ -e "$work/ready/$id" ]; then
  echo "Ready: $(cat "$work/ready/$id")"
  exit 0
fi
[ ! -e "$work/failure" ] || echo "Failure: $(cat "$work/failure")"
rm -f "$work/failure"
[ ! -r "$path/config" ] || echo 'Mounted: true'

matches_package() {
  file=$(readlink -f "$1")
  if package=$(dpkg-query -S "$file" 2> /dev/null); then
    ! dpkg --verify "${package%%:*}" | grep -q '^..5'
  else
    rpm -qf "$file" > /dev/null 2>&1 && ! rpm -Vf "$file" | grep -q '^..5'
  fi
}
if [ -x "$work/bin/$program" ]; then
  echo 'Program: sent'
elif found=$(command -v "$program") && { [ "$is_attack" != true ] || matches_package "$found"; }; then
  echo 'Program: own'
fi
