#!/bin/sh
# Waits for the end of stdin, which also comes if Blackstart is killed. Then removes the image $2 from the engine $1.
engine=$1
image=$2
PATH=$PATH:/usr/bin:/bin
cat >/dev/null

# A container that is just being removed still holds the image for a moment.
for _ in 1 2 3 4 5; do
  "$engine" image inspect "$image" >/dev/null || exit 0
  # The programs of an untrusted image may ignore the end of their input.
  for container in $("$engine" ps --all --quiet --filter "ancestor=$image"); do
    "$engine" rm --force --volumes "$container"
  done
  "$engine" rmi "$image" && exit
  sleep 1
done
