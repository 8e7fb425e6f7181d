#!/bin/sh
# Creates a network unless it exists. If its subnet is taken and no file needs it, the engine selects another.
# Arguments: NAME OPTIONS OPTIONS_WITHOUT_SUBNET SUBNETS FILE_THAT_USES_THEM
# shellcheck disable=SC2086,SC2154 # The options are lists, and the caller sets $engine.
name=$1
exists() {
  "$engine" network inspect -- "$name" >/dev/null 2>&1
}

# Before Docker 25, two rebuilds at the same time could create two networks with one name.
exec 9<"$(command -v "$engine")"
timeout 60 flock 9 2>/dev/null || :

if exists; then
  echo "The network $name exists."
elif error=$("$engine" network create $2 -- "$name" 2>&1 9<&-) || exists; then
  echo "Created the network $name${4:+ with the subnet $4}."
elif [ -n "$5" ]; then
  echo "The network $name needs the subnet $4 for $5. Free that subnet, or create $name with another, and retry. $error" >&2
  exit 1
elif "$engine" network create $3 -- "$name" >/dev/null 9<&-; then
  echo "Created the network $name with another subnet, because $4 is not available."
else
  echo "The network $name could not be created. Create it on the target, and retry." >&2
  exit 1
fi
