/** A server with Docker 28 or later, and a project that is small enough to rebuild under emulation. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { HostLab } from '../support/hosts/host-lab.ts';
import type { Host, HostOptions } from '../support/hosts/host.ts';
import { loadImage } from '../support/hosts/images.ts';

export const CONTAINERD_STORE = { features: { 'containerd-snapshotter': true } };
export const CURRENT_HOST: HostOptions = { debian: 'sid', engine: 'docker', daemon: CONTAINERD_STORE };
const PROJECT = `services:
  web:
    image: busybox:1
    command: [httpd, -f, -p, '8080', -h, /pages]
    ports: ['8080:8080']
    volumes: ['pages:/pages']
    restart: unless-stopped
    init: true
    mem_limit: 64m
    cpus: 0.9
volumes: { pages: {} }
`;
export const PAGE = 'The door code is in the safe.\n';
const VOLUME = '/var/lib/docker/volumes/notes_pages/_data';

/** @param backups The folder that receives a backup of the volume. */
export async function startNotesServer(lab: HostLab, backups: string): Promise<Host> {
  const host = await lab.startHost(CURRENT_HOST);
  await loadImage(host, 'busybox');
  await host.write('/srv/notes/compose.yaml', PROJECT);
  await host.run('cd /srv/notes; docker compose up -d');
  await host.write(`${VOLUME}/index.html`, PAGE);
  mkdirSync(backups, { recursive: true });
  await host.run(`tar -cz -C ${VOLUME} .`, { outputFile: join(backups, 'notes_pages.tar.gz') });
  return host;
}
