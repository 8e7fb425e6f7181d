#!/bin/sh
# Stops the containers of the project $1.
# shellcheck disable=SC2086,SC2154 # The ids are lists, and the caller sets $engine.
set -e
of_project=label=com.docker.compose.project=$1
# When Docker starts, it also starts the stopped containers whose restart policy is "always".
if [ "$engine" = docker ]; then
  all=$(docker ps --all --quiet --filter "$of_project")
  [ -n "$all" ] || exit 0
  format='{{.HostConfig.RestartPolicy.Name}} {{.Id}}'
  always=$(docker inspect --format "$format" $all | sed -n 's/^always //p')
  [ -z "$always" ] || docker update --restart=unless-stopped $always
fi
ids=$("$engine" ps --quiet --filter "$of_project")
[ -z "$ids" ] || "$engine" stop $ids
