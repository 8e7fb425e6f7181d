#!/bin/sh
# Runs the host's Docker daemon. Its rootless mode is not used, because that requires RootlessKit since Docker 28.

# If dockerd starts containerd itself, it only waits 15 seconds, which is not enough on a busy machine.
socket=/run/containerd/containerd.sock
rm -f $socket
containerd --root "${CONTAINERD_ROOT:-/var/lib/docker/containerd/daemon}" --log-level error &
until [ -S $socket ]; do
  kill -s 0 $! 2>/dev/null || exit
  sleep 0.05
done

# Docker refuses a CPU limit without that controller, although the host applies no limits. So it is shown a list that has
# it. runc must see the real list, and shares all other mounts with the daemon.
echo "cpu $(cat /sys/fs/cgroup/cgroup.controllers)" >/run/cgroup.controllers
exec unshare --mount --propagation unchanged sh -ec '
  mount --make-private /sys/fs/cgroup
  mount --bind /run/cgroup.controllers /sys/fs/cgroup/cgroup.controllers
  exec dockerd "$@"' sh --containerd $socket --exec-opt native.cgroupdriver=cgroupfs "$@"
