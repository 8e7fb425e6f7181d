#!/bin/sh
# Moves the staged packages into place, together with dpkg's new status. It follows functions.sh.
# Maintainer scripts do not run, because what they did in production comes with the settings.
# shellcheck disable=SC2154
cd "$software" || exit
hold_cron_files "$software"

real() {
  echo "$(realpath -m -- "${1%/*}/")/${1##*/}"
}

# A package's file goes where the target has diverted it.
while IFS= read -r from && IFS= read -r to && IFS= read -r _; do
  exists "root$(real "$from")" || continue
  mkdir -p "root$(dirname -- "$(real "$to")")"
  mv -f "root$(real "$from")" "root$(real "$to")"
done <plan/own-diversions

# The diverted file is copied instead of moved, because the target may need it until its replacement is there.
while IFS= read -r from && IFS= read -r to && IFS= read -r by; do
  if exists "$from" && ! exists "$to"; then cp -a -- "$from" "$to"; fi
  owner=--package=$by
  [ "$by" != : ] || owner=--local
  dpkg-divert --quiet --no-rename "$owner" --divert "$to" --add "$from"
done <plan/new-diversions

# As in an upgrade, an edited configuration file stays. The operator's login may depend on it.
xargs -r dpkg --verify <plan/replaced | sed -n 's|^..5[^ ]* c /|root/|p' | xargs -r -d '\n' rm -f --

# The list outlives an interruption.
while IFS= read -r package; do
  cat "/var/lib/dpkg/info/$package.list"
  for suffix in preinst postinst prerm postrm triggers; do
    exists "root/var/lib/dpkg/info/$package.$suffix" || echo "/var/lib/dpkg/info/$package.$suffix"
  done
done <plan/replaced >>"$state/replaced-files"

move_tree "$software" /etc/ "$software/plan/status"

# Removes the files that only the replaced versions had. A file may have moved between /lib and /usr/lib.
[ ! -s "$state/replaced-files" ] || {
  cat /var/lib/dpkg/info/*.list /var/lib/dpkg/diversions | sed 's|^/usr/|/|; p; s|^|/usr|' >listed
  grep -vxFf listed "$state/replaced-files" | grep -v '^/etc/' | while IFS= read -r path; do
    [ -d "$path" ] || rm -f -- "$path"
  done
}
ldconfig
cd /
rm -rf "$software" "$state/replaced-files"
