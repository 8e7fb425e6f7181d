#!/bin/sh
# Stops containers, unless the engine would then delete one. Arguments: ENGINE CONTAINER...
stop_kept() {
  program=$1
  shift
  removed=$("$program" container inspect --format '{{if .HostConfig.AutoRemove}}{{.Name}}{{end}}' "$@") || exit
  if [ -n "$removed" ]; then
    printf '%s\n' "Stopping ${removed##*/} would delete it and its anonymous volumes, because it runs with --rm." \
      'Copy what you need from it, stop it yourself, and retry.' >&2
    exit 1
  fi
  "$program" stop "$@"
}
