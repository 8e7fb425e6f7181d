// @needs hosts, docker
/** A project moves from rootless Docker to a rootless daemon with other ids, and then to a root daemon. */
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parseDocument } from 'yaml';
import { z } from 'zod';
import { expectMatch } from '../support/hosts/expect-match.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { loadImage } from '../support/hosts/images.ts';
import { type Laptop, laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { tarOf } from '../support/hosts/projects/project.ts';
import { type RootlessHost, startRootlessDocker } from '../support/hosts/rootless-docker.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';
import { retried } from '../support/hosts/shell.ts';

const COMPOSE = `services:
  web:
    image: busybox:1
    stop_signal: SIGKILL
    user: '1000'
    command: httpd -f -p 8080 -h /www
    ports: ['8080:8080']
    volumes: [site:/www, ./media:/media, ./web.conf:/web.conf:ro]
  worker: { image: 'busybox:1', stop_signal: SIGKILL, command: sleep 1d }
  db:
    image: postgres:15
    environment: { POSTGRES_USER: gallery, POSTGRES_PASSWORD: made-up-password-1 }
    volumes: [db:/var/lib/postgresql/data]
volumes: { site: {}, db: {} }
`;
const FILL = `umask 077; cd /project; mkdir media; echo photo >media/photo.jpg; echo private >web.conf
echo "<title>Gallery</title>" >/www/index.html; chown -R 1000:1000 /www media web.conf; chmod 700 /www
echo 1 >/www/of-root; echo 2 >/www/deleted; chown 33:34 /www/deleted`;
const OWNERS = {
  '/www/index.html': '1000:1000',
  '/www/of-root': '0:0',
  '/www/deleted': '33:34',
  '/media/photo.jpg': '1000:1000',
  '/web.conf': '1000:1000',
};
const CREATE_FOLDER = 'install -d -o app -g app /srv/gallery';
const IN_PLACE_ANSWERS = `confirmations: { works: {} }
point_of_no_return: { restore-db: restore-db, restore-media: restore-media, restore-site: restore-site }`;
const PSQL = 'docker exec gallery-db-1 psql -h 127.0.0.1 -U gallery -Atc';
const Access = z.object({
  script: z.string(),
  script_path: z.string(),
  authorized_keys: z.string(),
  identity: z.string(),
});

async function expectRestored(host: Host): Promise<void> {
  const owners = await host.run(`docker exec gallery-web-1 stat -c %u:%g ${Object.keys(OWNERS).join(' ')}`);
  expect(owners.trim().split('\n')).toEqual(Object.values(OWNERS));
  expect(await host.run(`${PSQL} 'TABLE photos'`)).toContain('lantern');
}

async function useReadOnlyKey(laptop: Laptop, host: RootlessHost): Promise<void> {
  const access = Access.parse((await laptop.run('system', 'access', 'gallery', '--json')).json());
  await host.write(access.script_path, access.script, '755');
  await host.run('cat >~/.ssh/authorized_keys', { input: access.authorized_keys });
  const file = parseDocument(readFileSync(join(laptop.folder, 'gallery.system.yaml'), 'utf8'));
  file.setIn(['snapshot', 'identity'], access.identity);
  laptop.write('gallery.system.yaml', file.toString());
  for (const name of ['gallery', 'gallery-rebuild'])
    await laptop.run('runbook', 'add', `${name}.runbook.md`, '--link', '--sign');
}

async function expectRefresh(laptop: Laptop, outcome: string): Promise<void> {
  const result = await laptop.run('system', 'refresh', 'gallery', '--json');
  expect(result.json(), result.stdout).toMatchObject({ systems: [{ outcome, error: null }] });
}

it('rehearses and rebuilds a project of rootless Docker', { timeout: FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const laptop = laptopFor(lab, 'gallery', { PATH: await pathWithCompose() });
  onTestFinished(laptop.remove);
  const old = await startRootlessDocker(lab, 1000, 100_000);
  await loadImage(old, 'busybox');
  await loadImage(old, 'postgres');
  await old.runAsRoot(CREATE_FOLDER);
  await old.run('cat >/srv/gallery/compose.yaml', { input: COMPOSE });
  await old.run('docker run --rm -i -v gallery_site:/www -v /srv/gallery:/project busybox:1 sh -e', { input: FILL });
  await old.run('cd /srv/gallery; docker compose up --detach');
  await old.run(retried(`${PSQL} "CREATE TABLE photos AS SELECT 'lantern' AS name"`));

  // One archive has the host's ids, and the other the container's. No baseline knows the owner of the deleted file.
  mkdirSync(laptop.nas);
  const into = (name: string) => ({ outputFile: join(laptop.nas, name) });
  await old.runAsRoot(tarOf('/home/app/.local/share/docker/volumes/gallery_site/_data'), into('site-1.tar.gz'));
  await old.run('docker exec gallery-web-1 tar -C /media -cz .', into('media-1.tar.gz'));
  await old.run('docker exec gallery-db-1 pg_dump -U gallery -Fc gallery', into('gallery-1.dump'));
  await old.run('docker exec gallery-web-1 rm -f /www/deleted');
  const added = await laptop.add(old);
  expect(await laptop.status(), added.stdout).toMatchObject({ verdict: 'ready' });
  await useReadOnlyKey(laptop, old);
  await expectRefresh(laptop, 'unchanged');
  await old.destroy();

  const rootless = await startRootlessDocker(lab, 1500, 300_000);
  await rootless.runAsRoot(CREATE_FOLDER);
  const first = await laptop.rebuildOn(rootless);
  expect(first.state, troubleOf(first)).toBe('succeeded');
  expectMatch(first);
  await expectRestored(rootless);
  const released = await laptop.run('normal', 'release', '--all', '--yes', '--by', 'Kim');
  expect(await rootless.run('docker ps'), released.stdout + released.stderr).toContain('gallery-worker-1');
  await expectRefresh(laptop, 'stored');
  await rootless.run('docker exec gallery-web-1 rm /www/index.html /media/photo.jpg');
  const answers = laptop.write('in-place.yaml', IN_PLACE_ANSWERS);
  await laptop.run('ready', 'gallery-restore');
  const start = ['--incident-start', 'now', '--operator', 'Kim', '--answers', answers];
  const inPlace = await laptop.run('recover', 'gallery-restore', ...start);
  expect(inPlace.status, inPlace.stdout + inPlace.stderr).toBe(0);
  await expectRestored(rootless);
  await rootless.destroy();

  const rootful = await lab.startHost({ engine: 'docker', sudoUser: 'ubuntu' });
  const second = await laptop.rebuildOn(rootful);
  expect(second.state, troubleOf(second)).toBe('succeeded');
  expectMatch(second);
  await expectRestored(rootful);
  await expectRefresh(laptop, 'stored');
});
