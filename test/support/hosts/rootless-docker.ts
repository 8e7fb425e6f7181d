/** A host on which only the account `app` can log in. It runs Debian's rootless Docker, and has no sudo. */
import type { HostLab } from './host-lab.ts';
import type { Host } from './host.ts';
import { quote, retried } from './shell.ts';

export interface RootlessHost extends Host {
  /** `run` uses the account, and this uses root. */
  runAsRoot: Host['run'];
}

/**
 * Both changes are in the host's own mounts. slirp4netns needs the device that udev would create. A user namespace can
 * only mount /proc if a complete one exists. That one is covered, so the kernel settings stay read-only.
 */
const PREPARE = `mkdir /dev/net; mknod -m 666 /dev/net/tun c 10 200
mkdir -p /mnt/covered/proc; mount -t proc proc /mnt/covered/proc; mount -t tmpfs -o ro cover /mnt/covered`;

export async function startRootlessDocker(
  lab: HostLab,
  uid: number,
  firstSubordinateId: number,
): Promise<RootlessHost> {
  const host = await lab.startHost({ engine: 'docker', packages: ['rootlesskit', 'slirp4netns', 'uidmap'] });
  const runtime = `/run/user/${uid}`;
  const asAccount = `runuser -u app -- env XDG_RUNTIME_DIR=${runtime}`;
  const run: Host['run'] = (script, streams) => host.run(`${asAccount} bash -eo pipefail -c ${quote(script)}`, streams);
  // The storage cannot be on the host's root, which is an overlay.
  await host.run(`${PREPARE}
    useradd --create-home --shell /bin/bash --uid ${uid} app; mv /root/.ssh ~app
    echo app:${firstSubordinateId}:65536 | tee /etc/subuid >/etc/subgid
    mkdir -p ${runtime} ~app/.local/share/docker; mount --bind /var/lib/containers ~app/.local/share/docker
    chown -R app: ${runtime} ~app`);
  await host.startDaemon('rootless', `${asAccount} /usr/share/docker.io/contrib/dockerd-rootless.sh`);
  await run(`docker context create rootless --docker host=unix://${runtime}/docker.sock; docker context use rootless`);
  await run(retried('docker version || { tail /var/log/rootless.log; false; }'));
  return { ...host, url: `ssh://app@${host.address}`, run, runAsRoot: (script, streams) => host.run(script, streams) };
}
