#!/bin/sh
# Prints the digests of files for xargs, like core/content-digest.ts. Arguments: the size of an end, and the files.
end=$1
shift
for file; do
  [ -r "$file" ] || exit
  if [ "$(stat -c %s "$file")" -le $((2 * end)) ]; then
    sha256sum < "$file"
  else
    { head -c "$end" "$file" && tail -c "$end" "$file"; } | sha256sum
  fi
done
