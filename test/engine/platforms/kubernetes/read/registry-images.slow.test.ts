// @needs registry
/** Copies images from a real registry into a snapshot, and from there to another registry. */
import { execFile, spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { compareSnapshots } from '../../../../../electron/engine/snapshots/store/changes.ts';
import { describeReading } from '../../../../../electron/engine/snapshots/store/describe-reading.ts';
import { parseImageName } from '../../../../../electron/engine/snapshots/store/image-name.ts';
import { writeSkopeoFolder } from '../../../../../electron/engine/snapshots/store/registry-form.ts';
import { removeSnapshots } from '../../../../../electron/engine/snapshots/store/retention.ts';
import { SnapshotStore } from '../../../../../electron/engine/snapshots/store/store.ts';
import { findToolImage } from '../../../../../electron/engine/snapshots/store/tool-image.ts';
import {
  fetchRegistryImages,
  resolveImages,
  type WantedImage,
} from '../../../../../electron/engine/platforms/kubernetes/read/registry-images.ts';
import { sampleReading, storeSnapshot, tarOf } from '../../../../support/snapshots.ts';

const DOCKER = 'application/vnd.docker';
/** The user "puller" with the password "pull-password". */
const HTPASSWD = 'puller:$2y$04$abcdefghijklmnopqrstuuHcwoXjGEAAN45HUgKSJqHtrV5HPyOkO\n';
const LOGIN = Buffer.from('puller:pull-password').toString('base64');
const { signal } = new AbortController();

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'registry-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

async function startRegistry(): Promise<{ address: string; stop(): Promise<unknown> }> {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'users'), HTPASSWD);
  const auth = { htpasswd: { realm: 'test', path: join(folder, 'users') } };
  const settings = {
    version: 0.1,
    storage: { filesystem: { rootdirectory: folder } },
    http: { addr: '127.0.0.1:0' },
    auth,
  };
  writeFileSync(join(folder, 'config.yml'), JSON.stringify(settings));
  const server = spawn('docker-registry', ['serve', join(folder, 'config.yml')], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  onTestFinished(() => void server.kill());
  const address = await new Promise<string>((resolve) => {
    server.stderr.on('data', (text) => /listening on ([\d.:]+)/u.exec(String(text))?.slice(1).forEach(resolve));
  });
  return { address, stop: () => (server.kill(), once(server, 'exit')) };
}

const push = (folder: string, name: string): Promise<unknown> =>
  promisify(execFile)('skopeo', [
    '--insecure-policy',
    'copy',
    '--quiet',
    '--all',
    '--preserve-digests',
    '--dest-tls-verify=false',
    '--dest-creds=puller:pull-password',
    `dir:${folder}`,
    `docker://${name}`,
  ]);

/** Pushes an image for two processors in Docker's format, and returns its digest. */
async function pushImage(name: string, files: Record<string, string>): Promise<string> {
  const folder = temporaryFolder();
  const add = (mediaType: string, bytes: Buffer, suffix = '') => {
    writeFileSync(join(folder, `${hash('sha256', bytes)}${suffix}`), bytes);
    return { mediaType: `${DOCKER}.${mediaType}`, size: bytes.length, digest: `sha256:${hash('sha256', bytes)}` };
  };
  const json = (value: object): Buffer => Buffer.from(JSON.stringify(value, null, 3));
  const manifests = [];
  for (const architecture of ['arm64', 'amd64']) {
    const layer = await tarOf({ ...files, architecture });
    const platform = { os: 'linux', architecture };
    const rootfs = { type: 'layers', diff_ids: [`sha256:${hash('sha256', layer)}`] };
    const mediaType = 'distribution.manifest.v2+json';
    const config = add('container.image.v1+json', json({ ...platform, rootfs }));
    const layers = [add('image.rootfs.diff.tar.gzip', gzipSync(layer))];
    const manifest = json({ schemaVersion: 2, mediaType: `${DOCKER}.${mediaType}`, config, layers });
    manifests.push({ ...add(mediaType, manifest, '.manifest.json'), platform });
  }
  const list = json({ schemaVersion: 2, mediaType: `${DOCKER}.distribution.manifest.list.v2+json`, manifests });
  writeFileSync(join(folder, 'manifest.json'), list);
  await push(folder, name);
  return `sha256:${hash('sha256', list)}`;
}

function laptopFor(address: string) {
  const dataDir = temporaryFolder();
  const home = temporaryFolder();
  mkdirSync(join(home, '.config/containers'), { recursive: true });
  writeFileSync(
    join(home, '.config/containers/registries.conf'),
    `[[registry]]\nlocation = "${address}"\ninsecure = true\n`,
  );
  const pullSecrets = [JSON.stringify({ auths: { [`https://${address}/v1/`]: { auth: LOGIN } } })];
  const access = { dataDir, env: { PATH: process.env['PATH'], HOME: home }, pullSecrets, platform: 'linux/amd64' };
  const read = async (wanted: WantedImage[]) => {
    const { images, gaps } = await resolveImages(access, wanted, signal);
    return sampleReading({ images: {}, deployment: { images, gaps } });
  };
  const take = async (wanted: WantedImage[]) => {
    const reading = await read(wanted);
    const source = { read: async () => reading, fetchImages: fetchRegistryImages.bind(null, access) };
    return storeSnapshot(dataDir, reading, { source });
  };
  return { access, read, take, store: new SnapshotStore(dataDir) };
}

it('keeps the running digest of a moved tag, and pushes it unchanged after the registry is lost', async () => {
  const [old, fresh] = await Promise.all([startRegistry(), startRegistry()]);
  const web = `${old.address}/shop/web:1`;
  const job = `${old.address}/tools/job:2`;
  const running = await pushImage(web, { 'app/web': 'first' });
  await pushImage(web, { 'app/web': 'second' });
  const ofJob = await pushImage(job, { 'bin/sh': 'sh', 'usr/bin/tar': 'tar' });
  const { read, take, store, access } = laptopFor(old.address);
  const ofWeb = { name: web, imageId: `${old.address}/shop/web@${running}` };
  const first = await take([ofWeb]);
  const snapshot = await take([ofWeb, { name: job, imageId: null }]);
  expect(snapshot.images.map(({ id }) => id)).toEqual([running, ofJob]);
  expect(store.images.config(snapshot, running)).toMatchObject({ architecture: 'amd64' });
  expect((await findToolImage(store.images, snapshot, ['sh', 'tar']))?.id).toBe(ofJob);
  expect(await findToolImage(store.images, first, ['sh', 'tar'])).toBeNull();

  await old.stop();
  expect(compareSnapshots(first, await describeReading(access.dataDir, await read([ofWeb])))).toEqual([]);
  await expect(read([{ name: job, imageId: null }])).rejects.toMatchObject({ reason: 'unreachable' });
  const { gaps } = await resolveImages(access, [{ name: job, imageId: null, isOptional: true }], signal);
  expect(gaps).toMatchObject([{ severity: 'warn', exclusion: job }]);
  removeSnapshots(store, 'shop', [first.id]);
  const folder = join(temporaryFolder(), 'image');
  writeSkopeoFolder(store.images, snapshot, running, folder);
  await push(folder, `${fresh.address}/shop/web:1`);
  const there = await laptopFor(fresh.address).read([{ name: `${fresh.address}/shop/web:1`, imageId: null }]);
  expect(there.deployment.images[0]?.id).toBe(running);

  const other = snapshot.stored_images[0]?.original?.blobs[1];
  writeFileSync(store.images.blobPath(other?.digest ?? ''), Buffer.alloc(other?.size ?? 0));
  expect((await store.images.verify(snapshot)).map(({ text }) => text)).toEqual([expect.stringContaining('corrupt')]);
});

it('reports an image that the registry lacks or refuses as a gap', async () => {
  const { address } = await startRegistry();
  await pushImage(`${address}/web:1`, { web: 'web' });
  const { access } = laptopFor(address);
  const gapsOf = async (name: string, pullSecrets = access.pullSecrets) =>
    (await resolveImages({ ...access, pullSecrets }, [{ name, imageId: null }], signal)).gaps;
  expect(await gapsOf(`${address}/web:1`)).toEqual([]);
  for (const gaps of [await gapsOf(`${address}/web:2`), await gapsOf(`${address}/web:1`, []), await gapsOf('--web')])
    expect(gaps).toMatchObject([{ prerequisite: 'images', severity: 'fail' }]);
});

it("tries the other pull secrets and this laptop's login after one that has expired", async () => {
  const { address } = await startRegistry();
  const name = `${address}/web:1`;
  const { access } = laptopFor(address);
  const digest = await pushImage(name, { web: 'web' });
  const loginWith = (auth: string): string => JSON.stringify({ auths: { [address]: { auth } } });
  const stale = loginWith(btoa('puller:expired'));
  const REGISTRY_AUTH_FILE = join(access.env.HOME, 'auth.json');
  const resolve = (pullSecrets: string[]) => {
    const own = { ...access, env: { ...access.env, REGISTRY_AUTH_FILE }, pullSecrets };
    return resolveImages(own, [{ name, imageId: null }], signal).then(({ images }) => ({ own, images }));
  };
  expect((await resolve([stale])).images).toEqual([]);
  expect((await resolve([stale, loginWith(LOGIN)])).images).toMatchObject([{ id: digest }]);
  writeFileSync(REGISTRY_AUTH_FILE, loginWith(LOGIN));
  const { own, images } = await resolve([stale]);
  expect(await readText(fetchRegistryImages(own, images, signal))).toContain('manifest.json');
});

it.each([
  ['postgres', { registry: 'docker.io', path: 'library/postgres', tag: null }],
  ['bitnami/redis:7.4', { registry: 'docker.io', path: 'bitnami/redis', tag: '7.4' }],
  ['localhost:5000/web:1', { registry: 'localhost:5000', path: 'web', tag: '1' }],
  [`ghcr.io/a/b:1@sha256:${'0'.repeat(64)}`, { registry: 'ghcr.io', tag: '1', digest: `sha256:${'0'.repeat(64)}` }],
])('parses %s', (name, parts) => expect(parseImageName(name)).toMatchObject(parts));
