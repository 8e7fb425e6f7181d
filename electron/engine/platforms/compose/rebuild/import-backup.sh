#!/bin/sh
# Copies an unpacked backup into a service's container, and runs the application's import commands there as root.
set -e
engine=$1 project=$2 service=$3 folder=$4 path=$5 ready=$6 commands=$7

# A retry of the step must not repeat an import that has succeeded.
if [ "$(ls -A -- "$folder")" = .imported ]; then
  echo "The backup has already been imported into $service."
  exit
fi

find_container() {
  "$engine" ps --quiet --filter "label=com.docker.compose.project=$project" \
    --filter "label=com.docker.compose.service=$service" | head -n 1
}

in_container() {
  "$engine" exec --user 0 "$container" "$@" </dev/null
}

# An application creates its tables when it first starts, which can take minutes.
deadline=$(($(date +%s) + 900))
absences=0
until container=$(find_container) && in_container sh -ec "$ready" >/dev/null 2>&1; do
  [ -n "$container" ] || absences=$((absences + 1))
  if [ "$absences" -gt 30 ] || [ "$(date +%s)" -gt "$deadline" ]; then
    echo "$service did not become ready, so nothing was imported. Check its log." >&2
    exit 1
  fi
  sleep 2
done

in_container mkdir -p -- "$path"
"$engine" cp "$folder/." "$container:$path"
in_container sh -ec "$commands" sh "$path"

# The unpacked backup is not encrypted, and takes as much space as the data.
find "$folder" -mindepth 1 -delete
: >"$folder/.imported"
echo "The backup was imported into $service."
