#!/bin/sh
# The request that describes a running container's own files, if its layer is no folder on the host.
# shellcheck disable=SC2154 # subject.ts and the read script's other parts set the variables.

do_changed_files() {
  container "$1"
  pid=$("$engine" container inspect --format '{{.State.Pid}}' "$1")
  number "$pid"
  cd "/proc/$pid/root" 2>/dev/null || exit
  cd / || exit
  changed=$("$engine" diff "$1") || exit
  # A file may be gone by now. A name with a newline must not lead out of the container.
  printf '%s\n' "$changed" | sed -n "/\/\.\./d; s|^[AC] /|/proc/$pid/root/|p" | head -n 200000 | tr '\n' '\0' |
    xargs -0 -r stat -c "$entry" 2>/dev/null || :
}
