/** A Compose project in /srv/papers that has the image name, the volumes and the import command of Paperless-ngx. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tarOf } from '../../snapshots.ts';
import type { Host } from '../host.ts';
import { loadImage } from '../images.ts';

export const DOCUMENT = 'Lease of the lighthouse';
const MEDIA = '/usr/src/paperless/media';

const BUILD = `set -e
echo 'paperless:x:1000:1000::/:/bin/sh' >>/etc/passwd
mkdir -p /usr/local/bin
cd /usr/local/bin
printf '%s\\n' '#!/bin/sh' 'busybox pidof httpd' >curl
printf '%s\\n' '#!/bin/sh' 'test -s "$2/manifest.json" && cp "$2"/*.txt ${MEDIA}' >document_importer
chmod +x curl document_importer`;

const COMPOSE = `services:
  webserver:
    image: stand-in/paperless-ngx:1
    command: httpd -f -p 8000 -h ${MEDIA}
    stop_signal: SIGKILL
    ports: ['8000:8000']
    volumes: [media:${MEDIA}, data:/usr/src/paperless/data, cache:/cache]
  media-init:
    image: stand-in/paperless-ngx:1
    command: touch ${MEDIA}/initialised
    volumes: [media:${MEDIA}]
volumes: { media: {}, data: {}, cache: {} }
`;

export async function installPaperlessStandIn(host: Host): Promise<void> {
  await loadImage(host, 'busybox');
  await host.run('docker run --interactive --name build busybox:1 sh', { input: BUILD });
  await host.run('docker commit build stand-in/paperless-ngx:1; docker rm build; mkdir /srv/papers');
  await host.write('/srv/papers/compose.yaml', COMPOSE);
  await host.run(`cd /srv/papers; docker compose up --detach; docker wait papers-media-init-1
    echo '${DOCUMENT}' >/var/lib/docker/volumes/papers_media/_data/lease.txt`);
}

/** Returns the path of the archive. */
export async function writePaperlessExport(folder: string): Promise<string> {
  const manifest = JSON.stringify([{ model: 'documents.document', __exported_file_name__: 'lease.txt' }]);
  const files = { 'manifest.json': manifest, 'metadata.json': '{"version":"2"}', 'lease.txt': `${DOCUMENT}\n` };
  const path = join(folder, 'export.tar');
  mkdirSync(folder, { recursive: true });
  writeFileSync(path, await tarOf(files));
  return path;
}
