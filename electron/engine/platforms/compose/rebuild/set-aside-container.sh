#!/bin/sh
# Stops and renames a container that has a name which the project needs. Arguments: PROJECT NAME
# shellcheck disable=SC2154 # The caller sets $engine, and adds stop-kept.sh.
format='{{.Name}} {{index .Config.Labels "com.docker.compose.project"}}'
found=$("$engine" container inspect --format "$format" "$2" 2>/dev/null) || exit 0
found=${found#/}
# The engine also takes the name for the start of an id.
if [ "${found%% *}" != "$2" ] || [ "${found#* }" = "$1" ]; then exit 0; fi
[ "$engine" != docker ] || docker update --restart=no "$2" >/dev/null
kept=$2-before-$(date -u +%Y%m%d-%H%M%S)
stop_kept "$engine" "$2" >/dev/null
"$engine" rename "$2" "$kept"
echo "Kept the container $2 as $kept."
