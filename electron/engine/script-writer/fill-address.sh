#!/bin/sh
# Runs on the new server. Arguments: PAIRS OLD PLACEHOLDER FILE...
fill_address() (
  old=$2
  placeholder=$3
  new=$(echo "$1" | tr , '\n' | awk -F = -v old="$old" '$1 == old { print $2 }')
  shift 3
  export LC_ALL=C
  for file; do
    if grep -qF "$placeholder" -- "$file"; then
      sed -i "s/$placeholder/${new:?}/g" -- "$file" || exit
      [ "$new" = "$old" ] || printf 'Replaced %s with %s in %s.\n' "$old" "$new" "$file"
    elif [ "$new" != "$old" ] && grep -qwF "$old" -- "$file"; then
      # The version from a backup has taken the file's place.
      printf 'ACTION NEEDED: on the server, replace the old address %s with %s in %s.\n' "$old" "$new" "$file"
    fi
  done
)
