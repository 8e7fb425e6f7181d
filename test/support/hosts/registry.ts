/** A registry on its own host. Other hosts use it by its address, or as their mirror of Docker Hub. */
import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { buildOnce } from './cache.ts';
import type { HostLab } from './host-lab.ts';
import type { Host } from './host.ts';
import { IMAGES, type ImageName } from './image-recipes.ts';
import { imageArchive } from './images.ts';
import { installCertificate } from './projects/project.ts';
import { quote, retried, runProgram } from './shell.ts';

const FOLDER = '/etc/docker/registry';
const COPY = ['skopeo', '--insecure-policy', 'copy', '--quiet'];
const BCRYPT = String.raw`perl -e 'print "$ARGV[0]:", crypt($ARGV[1], q($2b$04$) . "e" x 22), "\n"'`;

export interface RegistryOptions {
  /** Serves TLS with a certificate from the lab's CA, which the laptop's skopeo then trusts. */
  tls?: boolean;
  login?: { user: string; password: string };
}

export interface Registry extends RegistryOptions {
  host: Host;
  /** `HOST:PORT` */
  address: string;
  url: string;
  /** @param tag its registry is replaced with this one. Pushing another image to an existing tag moves it. */
  push(name: ImageName, tag?: string): Promise<void>;
  /** Pushes the images, and makes the host pull them, so that they have registry digests there. */
  pullOn(host: Host, ...names: ImageName[]): Promise<void>;
  /** Publishes a newer build of a Docker Hub image that the host has, for the host to pull. It has the label `build`. */
  publishUpdate(host: Host, name: ImageName, build: string): Promise<void>;
}

export async function startRegistry(lab: HostLab, options: RegistryOptions = {}): Promise<Registry> {
  const { tls = false, login } = options;
  const host = await lab.startHost({ name: 'registry', packages: ['docker-registry'] });
  const address = `${host.address}:5000`;
  const url = `${tls ? 'https' : 'http'}://${address}`;
  const settings = {
    version: '0.1',
    storage: { filesystem: { rootdirectory: '/srv/registry' } },
    http: { addr: ':5000', ...(tls && { tls: { certificate: 'fullchain.pem', key: 'privkey.pem' } }) },
    ...(login && { auth: { htpasswd: { realm: 'registry', path: 'htpasswd' } } }),
  };
  await host.write(`${FOLDER}/config.yml`, JSON.stringify(settings));
  if (login) await host.run(`${BCRYPT} ${quote(login.user)} ${quote(login.password)} >${FOLDER}/htpasswd`);
  if (tls) {
    await installCertificate(lab, host, { hostName: host.address, folder: FOLDER });
    const trusted = join(lab.env.HOME, '.config/containers/certs.d', address);
    mkdirSync(trusted, { recursive: true });
    copyFileSync(lab.authority, join(trusted, 'ca.crt'));
  }
  await host.startDaemon('registry', `env -C ${FOLDER} docker-registry serve config.yml`);
  await host.run(retried(`curl -ksS ${url}/v2/`));
  const push: Registry['push'] = async (name, tag = IMAGES[name].tag) => {
    const compress = [...COPY, '--dest-compress', '--format=v2s2', `docker-archive:${await imageArchive(name)}`];
    const compressed = join(await buildOnce('compressed', compress, [...compress, 'dir:image']), 'image');
    const access = ['--dest-tls-verify=false', ...(login ? [`--dest-creds=${login.user}:${login.password}`] : [])];
    const target = `docker://${address}${tag.slice(tag.indexOf('/'))}`;
    await runProgram(['env', 'NO_PROXY=*', ...COPY, ...access, `dir:${compressed}`, target]);
  };
  return {
    ...options,
    host,
    address,
    url,
    push,
    async pullOn(client, ...names) {
      await useMirror(client, address);
      for (const name of names) {
        await push(name);
        await client.run(`${client.engine ?? 'docker'} pull --quiet ${IMAGES[name].tag}`);
      }
    },
    async publishUpdate(client, name, build) {
      await useMirror(client, address);
      const { tag } = IMAGES[name];
      const update = tag.replace('docker.io', address);
      await client.run(`echo 'FROM ${tag}' | docker build --label build=${build} --tag ${update} -
        docker push ${update}; docker rmi ${update}`);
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
