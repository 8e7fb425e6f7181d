#!/bin/sh
# Starts or reloads an nginx container whose configuration names other containers. nginx resolves those names once, and
# exits if one is unknown, so a temporary container holds the names that are still missing.
# Arguments: PROJECT SERVICE CONTAINER NAMES
# shellcheck disable=SC2154 # The caller sets $engine.

set -f
label=label=com.docker.compose
proxy=$("$engine" ps -aq --filter "$label.project=$1" --filter "$label.service=$2" | head -n 1)
proxy=${proxy:-$3}
# shellcheck disable=SC2016 # These are variables of the template.
networks=$("$engine" container inspect --format '{{range $name, $_ := .NetworkSettings.Networks}}{{$name}} {{end}}' -- "$proxy") || exit
placeholder=blackstart-upstreams-$proxy
remove_placeholder() {
  "$engine" rm -f -v "$placeholder" >/dev/null 2>&1 || :
}
remove_placeholder
trap remove_placeholder EXIT

known=
shared=
for network in $networks; do
  case $network in bridge | host | none) continue ;; esac
  shared=$network
  format="{{.Name}} {{range (index .NetworkSettings.Networks \"$network\").Aliases}}{{.}} {{end}}"
  known="$known $("$engine" ps -q --filter status=running --filter "network=$network" |
    xargs -r "$engine" container inspect --format "$format" | tr '/\n' '  ')"
done
aliases=
for name in $4; do
  case "$known " in *" $name "*) ;; *) aliases="$aliases --network-alias=$name" ;; esac
done
if [ -n "$aliases" ] && [ -n "$shared" ]; then
  image=$("$engine" container inspect --format '{{.Image}}' "$proxy")
  # shellcheck disable=SC2086 # The aliases are a list.
  "$engine" run --detach --rm --pull=never --name "$placeholder" --network "$shared" $aliases --entrypoint sleep "$image" 120 || exit
fi

reload() {
  "$engine" exec "$proxy" nginx -s reload
}
if ! reload 2>/dev/null; then
  "$engine" restart "$proxy" || exit
  # A reload only succeeds once nginx has started.
  attempts=0
  until error=$(reload 2>&1); do
    attempts=$((attempts + 1))
    if [ "$attempts" -ge 30 ]; then
      printf '%s\n' "$error" >&2
      exit 1
    fi
    sleep 1
  done
fi
# nginx resolves the names after the signal.
sleep 1
