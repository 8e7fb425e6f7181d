#!/bin/sh
# Runs runc without a container's cgroup, resource limits and OOM score. A user namespace may only set them in a delegated
# cgroup, which cron jobs and many SSH logins lack. It is also installed as crun, whose option for this purpose it drops.
previous=
for arg; do
  shift
  if [ "$previous" = --bundle ]; then
    sed -E -i 's/"(cgroupsPath|resources|oomScoreAdj)":/"unused-\1":/g' "$arg/config.json"
  fi
  [ "$arg" = --cgroup-manager ] || [ "$previous" = --cgroup-manager ] || set -- "$@" "$arg"
  previous=$arg
done
exec env PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin runc "$@"
