/** A registry on its own host, which other hosts use as their mirror of Docker Hub. */
import { join } from 'node:path';
import { buildOnce } from './cache.ts';
import type { HostLab } from './host-lab.ts';
import type { Host } from './host.ts';
import { IMAGES, type ImageName } from './image-recipes.ts';
import { imageArchive } from './images.ts';
import { retried, runProgram } from './shell.ts';

const SETTINGS = 'version: 0.1\nstorage: { filesystem: { rootdirectory: /srv/registry } }\nhttp: { addr: ":5000" }\n';
const COPY = ['skopeo', '--insecure-policy', 'copy', '--quiet'];

export interface Registry {
  host: Host;
  /** @param tag a name under `docker.io/`. Pushing another image to an existing tag moves it. */
  push(name: ImageName, tag?: string): Promise<void>;
  /** Pushes the images, and makes the host pull them, so that they have registry digests there. */
  pullOn(host: Host, ...names: ImageName[]): Promise<void>;
}

export async function startRegistry(lab: HostLab): Promise<Registry> {
  const host = await lab.startHost({ name: 'registry', packages: ['docker-registry'] });
  await host.write('/etc/docker/registry/config.yml', SETTINGS);
  await host.startDaemon('registry', 'docker-registry serve /etc/docker/registry/config.yml');
  await host.run(retried('curl -fsS http://127.0.0.1:5000/v2/'));
  const address = `${host.address}:5000`;
  const push: Registry['push'] = async (name, tag = IMAGES[name].tag) => {
    const compress = [...COPY, '--dest-compress', '--format=v2s2', `docker-archive:${await imageArchive(name)}`];
    const compressed = join(await buildOnce('compressed', compress, [...compress, 'dir:image']), 'image');
    const target = `docker://${address}${tag.slice(tag.indexOf('/'))}`;
    await runProgram(['env', 'NO_PROXY=*', ...COPY, '--dest-tls-verify=false', `dir:${compressed}`, target]);
  };
  return {
    host,
    push,
    async pullOn(client, ...names) {
      await useMirror(client, address);
      for (const name of names) {
        await push(name);
        await client.run(`${client.engine ?? 'docker'} pull --quiet ${IMAGES[name].tag}`);
      }
    },
  };
}

async function useMirror(host: Host, address: string): Promise<void> {
  if (host.engine === 'podman') {
    const mirror = `[[registry]]\nprefix = "docker.io"\nlocation = "${address}"\ninsecure = true\n`;
    return host.write('/etc/containers/registries.conf.d/mirror.conf', mirror);
  }
  const mirror = { 'registry-mirrors': [`http://${address}`], 'insecure-registries': [address] };
  const settings: unknown = JSON.parse(await host.run('cat /etc/docker/daemon.json'));
  await host.write('/etc/docker/daemon.json', JSON.stringify(Object.assign({}, settings, mirror)));
  await host.run(`kill -HUP "$(cat /run/docker.pid)"; ${retried(`docker info | grep -F http://${address}`)}`);
}
