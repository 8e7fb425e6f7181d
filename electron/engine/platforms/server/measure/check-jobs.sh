#!/bin/sh
# The request that tests the paused jobs of a rebuilt server. It runs their release scripts, so production never gets it.

# Prints the name of each, followed by what it lacks.
do_state_jobs() {
  set +f
  for record in /var/lib/blackstart-jobs/*.json; do
    [ -f "$record" ] || continue
    name=${record##*/}
    lacks=$(sh "${record%.json}.sh" --check 2>&1 </dev/null | sed -n 's/^blackstart: //p' | tr '\n' ' ')
    printf '%s %s\n' "${name%.json}" "$lacks"
  done
}
