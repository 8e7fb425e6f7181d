#!/bin/sh
# Copies each file that differs from its replacement into a new folder below $d.
# Each input line has the digest of a new file, and its path. A digest can reveal a short secret, so it is no argument.
# shellcheck disable=SC2154 # The caller sets $d and $link_suffix.
umask 077
batch=
content() {
  if [ -h "$path" ]; then readlink -- "$path"; else cat -- "$path"; fi
}
while IFS= read -r line; do
  path=${line#* }
  case $path in
    *\\*)
      # The dot protects a line break at the end of a name.
      path=$(printf '%b.' "$path")
      path=${path%.}
      ;;
  esac
  [ -h "$path" ] || [ -f "$path" ] || continue
  suffix=
  [ ! -h "$path" ] || suffix=$link_suffix
  found=$(content | sha256sum)
  [ "${found%% *}$suffix" != "${line%% *}" ] || continue
  # An earlier attempt may have made the copy, and failed before it replaced the file.
  for copy in "$d"/before_*"$path$suffix"; do
    [ ! -f "$copy" ] || [ "$(sha256sum <"$copy")" != "$found" ] || continue 2
  done
  if [ -z "$batch" ]; then
    mkdir -p -- "$d"
    batch=$(mktemp -d "$d/before_$(date -u +%Y%m%d_%H%M%S)_XXXXXX")
  fi
  mkdir -p -- "$batch${path%/*}"
  content >"$d/partial"
  mv -- "$d/partial" "$batch$path$suffix"
  printf 'Kept: %s\n' "$batch$path$suffix"
done
[ -z "$batch" ] || sync -f "$batch" 2>/dev/null || sync
