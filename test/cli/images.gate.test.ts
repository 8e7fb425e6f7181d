// @needs registry
/** Pulls from the laptop's image server with skopeo, and manages it in the terminal. It only listens on loopback. */
import { execFile, spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { request } from 'node:https';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { EXIT } from '../../electron/contract/exit-codes.ts';
import type { Snapshot } from '../../electron/contract/snapshot.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { type DataFolder, openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { pruneSnapshots } from '../../electron/engine/features/refresh/keep-snapshots.ts';
import { resolveImages } from '../../electron/engine/platforms/kubernetes/read/registry-images.ts';
import { recordNewSite, recordSiteEvent } from '../../electron/engine/recovery/incident/new-sites.ts';
import { formatAddress, listenOn } from '../../electron/engine/snapshots/image-server/address.ts';
import { basicAuth } from '../../electron/engine/snapshots/image-server/identity.ts';
import { requireLiveServer, serveLive } from '../../electron/engine/snapshots/image-server/live-server.ts';
import {
  findSandboxLogin,
  prepareSandbox,
  releaseSandboxImages,
  serveSandbox,
} from '../../electron/engine/snapshots/image-server/sandbox-server.ts';
import { describeServed, isTagTaken } from '../../electron/engine/snapshots/image-server/served-images.ts';
import type { ServerHost } from '../../electron/engine/snapshots/image-server/server-host.ts';
import { recordRebuiltImages } from '../../electron/engine/snapshots/store/rebuilt-images.ts';
import { SnapshotStore } from '../../electron/engine/snapshots/store/store.ts';
import { commandFolder } from '../support/command-folder.ts';
import { sampleKubernetesReading } from '../support/kubernetes-snapshots.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';
import { storeSnapshot } from '../support/snapshots.ts';

useCheapScryptStandIn();

const cli = commandFolder({});
const store = new SnapshotStore(cli.data);
const at = { host: '127.0.0.1', port: 0 };
const ENV = { PATH: process.env['PATH'], HOME: cli.folder };
const WEB = '/v2/shop/web/manifests/1.4.1';
let lostRegistry: string;
let shop: Snapshot;
let wiki: Snapshot;
let login: { ca: string; auth: string | undefined };

const webOf = ({ images }: Snapshot) => images.find(({ names }) => names[0]?.includes('/web:')) ?? expect.fail();
const servedOf = (snapshot: Snapshot) => describeServed(store.images, snapshot, 'incident');
const scriptOf = (what: string): string => join(cli.data, `image-server/live/node-${what}.sh`);

async function withHost<T>(use: (host: ServerHost, folder: DataFolder) => Promise<T> | T): Promise<T> {
  const options = { dataDir: cli.data, clock: systemClock(), nodePath: process.execPath };
  const folder = openDataFolder({ ...options, runbookDirs: [], launcher: '', env: ENV });
  try {
    return await use({ ...options, journal: folder.journal }, folder);
  } finally {
    await folder.close();
  }
}

const serve = (snapshot: Snapshot, requested = '') =>
  withHost((host) =>
    serveLive(host, {
      served: servedOf(snapshot),
      registries: ['docker.io', lostRegistry],
      requested,
      findAddress: async () => at,
    }),
  );

function ask(path: string, { method = 'GET', range = '', auth = login.auth, ca = login.ca } = {}) {
  return new Promise<{ status: number | undefined; body: Buffer }>((resolve, reject) => {
    const headers = { authorization: `Basic ${auth}`, range };
    const sent = request({ ...at, path, method, headers, ca, agent: false }, (response) => {
      buffer(response).then((body) => resolve({ status: response.statusCode, body }), reject);
    });
    sent.on('error', reject).end();
  });
}

const statusOf = async (...args: Parameters<typeof ask>) => (await ask(...args)).status;

async function findFreePort(): Promise<number> {
  const server = createServer();
  await listenOn(server, { host: at.host, port: 0 });
  const { port } = z.object({ port: z.int() }).parse(server.address());
  await once(server.close(), 'close');
  return port;
}

beforeAll(async () => {
  at.port = await findFreePort();
  lostRegistry = `127.0.0.1:${await findFreePort()}`;
  shop = await storeSnapshot(cli.data, await sampleKubernetesReading({ web: `${lostRegistry}/shop/web:1.4.1` }));
  const other = await sampleKubernetesReading({ web: `${lostRegistry}/wiki/web:2`, programs: ['sh'] });
  wiki = await storeSnapshot(cli.data, other, { system: 'wiki' });
  const { ca, password } = await serve(shop);
  login = { ca, auth: basicAuth(password) };
});
afterAll(() => cli.remove());

it('gives skopeo an image with its digest, over verified TLS', async () => {
  mkdirSync(join(cli.folder, 'certs'));
  const certificates = dirname(cli.write('certs/ca.crt', login.ca));
  const auths = cli.write('auth.json', JSON.stringify({ auths: { [formatAddress(at)]: { auth: login.auth } } }));
  const options = ['--all', '--preserve-digests', `--src-cert-dir=${certificates}`, `--authfile=${auths}`];
  const source = `docker://${formatAddress(at)}/shop/web:1.4.1`;
  const copy = join(cli.folder, 'pulled');
  await promisify(execFile)('skopeo', ['--insecure-policy', 'copy', ...options, source, `dir:${copy}`], { env: ENV });
  expect(`sha256:${hash('sha256', readFileSync(join(copy, 'manifest.json')))}`).toBe(webOf(shop).id);
});

it('continues a download', async () => {
  const { digest, size } = store.images.originalOf(shop, webOf(shop).id).blobs.at(-1) ?? expect.fail();
  const path = `/v2/shop/web/blobs/${digest}`;
  const rest = readFileSync(store.images.blobPath(digest)).subarray(100);
  expect(await ask(path, { range: 'bytes=100-' })).toEqual({ status: 206, body: rest });
  expect(await statusOf(path, { range: `bytes=${size}-` })).toBe(416);
});

it('requires the login, is read-only, and only has the systems that are recovered', async () => {
  expect(await statusOf(WEB, { auth: basicAuth('wrong') })).toBe(401);
  expect(await statusOf(WEB, { method: 'DELETE' })).toBe(405);
  const ofWiki = '/v2/wiki/web/manifests/2';
  for (const path of [ofWiki, `/v2/shop/web/manifests/${webOf(wiki).id}`, `${WEB}?ns=docker.io`, '/v2/_catalog'])
    expect(await statusOf(path), path).toBe(404);
  await expect(serve(wiki, lostRegistry)).rejects.toMatchObject({ code: 'refused' });
  const { systems } = await serve(wiki);
  expect([await statusOf(ofWiki), await statusOf(WEB)]).toEqual([200, 200]);
  // The systems have different builds of postgres:16.
  const pinned = [shop, wiki].map(({ images }) =>
    images.filter((one) => isTagTaken(systems, one)).flatMap(({ names }) => names),
  );
  expect(pinned).toEqual([[], ['postgres:16']]);
});

function onNode(node: string, what: string): number | null {
  return spawnSync('sh', { input: readFileSync(scriptOf(what)), env: { ...ENV, DESTDIR: join(cli.folder, node) } })
    .status;
}

it("adds the mirror before a node's own hosts, and removes only that", () => {
  const own = 'server = "https://registry-1.docker.io"\n[host."https://cache.invalid"]\n';
  mkdirSync(join(cli.folder, 'plain/etc/containerd/certs.d/docker.io'), { recursive: true });
  const file = cli.write('plain/etc/containerd/certs.d/docker.io/hosts.toml', own);
  expect([onNode('plain', 'setup'), onNode('plain', 'setup')]).toEqual([0, 0]);
  const lines = readFileSync(file, 'utf8').match(/^(?:server|\[.*)/gmu);
  expect(lines).toEqual(['server', `[host."https://${formatAddress(at)}"]`, '[host."https://cache.invalid"]']);
  expect([file, scriptOf('setup')].map((path) => statSync(path).mode & 0o777)).toEqual([0o600, 0o600]);
  expect(onNode('plain', 'remove')).toBe(0);
  expect(readFileSync(file, 'utf8')).toBe(own);
  expect(existsSync(join(file, '../..', lostRegistry))).toBe(false);
});

it("writes the registries of k3s, unless the file is somebody else's", () => {
  mkdirSync(join(cli.folder, 'k3s/etc/rancher/k3s'), { recursive: true });
  const file = join(cli.folder, 'k3s/etc/rancher/k3s/registries.yaml');
  expect([onNode('k3s', 'setup'), onNode('k3s', 'setup')]).toEqual([0, 0]);
  expect(parse(readFileSync(file, 'utf8'))).toMatchObject({
    mirrors: { [lostRegistry]: { endpoint: [`https://${formatAddress(at)}`] } },
    configs: { [formatAddress(at)]: { auth: { password: requireLiveServer(cli.data).password } } },
  });
  expect([onNode('k3s', 'remove'), existsSync(file)]).toEqual([0, false]);
  cli.write('k3s/etc/rancher/k3s/registries.yaml', 'mirrors: {}\n');
  expect([onNode('k3s', 'setup'), readFileSync(file, 'utf8')]).toEqual([1, 'mirrors: {}\n']);
});

it('keeps the snapshot that it serves', async () => {
  await storeSnapshot(cli.data, await sampleKubernetesReading({ web: `${lostRegistry}/wiki/web:3` }), {
    system: 'wiki',
  });
  expect(await withHost((_, folder) => pruneSnapshots(folder, 'wiki', Infinity))).not.toContain(wiki.id);
});

it('warns before a stop, restarts with the same login, and deletes it once no cluster needs it', async () => {
  const { password } = requireLiveServer(cli.data);
  const site = {
    rebuild: 'run',
    incident: 'incident',
    system: 'shop',
    address: '',
    has_backups: false,
    is_served: true,
  };
  await withHost((_, { journal }) => recordNewSite(journal, site, { dns: [], paused: [], comparison: null }));
  const { stdout } = await cli.run('images', 'setting');
  expect(stdout).toMatch(/node-setup\.sh.*hosts\.toml.*Basic LOGIN.*registries\.yaml.*password: PASSWORD/su);
  expect(await cli.run('images', 'stop')).toMatchObject({
    status: EXIT.waiting,
    stderr: expect.stringContaining('Shop'),
  });
  await cli.run('images', 'stop', '--yes');
  await expect(ask(WEB)).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  expect((await cli.run('images')).status).toBe(EXIT.bad);
  expect((await cli.run('images', 'start', '--json')).json()).toMatchObject({ server: { state: 'serving' } });
  expect(await statusOf(WEB)).toBe(200);
  await cli.run('images', 'stop', '--yes', '--revoke');
  await cli.run('images', 'start');
  expect(await statusOf(WEB)).toBe(401);

  const renewed = requireLiveServer(cli.data).password;
  const data = { rebuild: 'run', item: 'images', state: 'done', text: '', is_manual: true } as const;
  await withHost((_, { journal }) => recordSiteEvent(journal, { type: 'normal.result', data }));
  expect((await cli.run('images', 'stop')).stdout).toContain('node-remove.sh');
  expect([password, basicAuth(password), renewed].flatMap((secret) => filesWith(cli.data, secret))).toEqual([]);
  const events = await withHost((_, { journal }) => [
    ...journal.events({ types: ['images.starting', 'images.stopping'] }),
  ]);
  expect(events).toHaveLength(6);
});

it('lets a refresh find an image that no pod runs, although its registry is lost', async () => {
  const { id, names } = webOf(shop);
  const access = { dataDir: cli.data, system: 'shop', env: ENV, pullSecrets: [], platform: 'linux/amd64' };
  const wanted = names.map((name) => ({ name, imageId: null }));
  const resolve = () => resolveImages(access, wanted, new AbortController().signal);
  await expect(resolve()).rejects.toMatchObject({ reason: 'unreachable' });
  recordRebuiltImages(cli.data, shop, Date.now());
  expect(await resolve()).toMatchObject({ images: [{ id }], gaps: [] });
});

it('keeps the certificate between rehearsals, but not the login', () =>
  withHost(async (host) => {
    const { ca } = (await prepareSandbox(host, at)).identity;
    await serveSandbox(host, at, servedOf(shop));
    await serveSandbox(host, at, servedOf(wiki));
    const auth = findSandboxLogin(formatAddress(at)) ?? '';
    releaseSandboxImages('wiki');
    expect(await statusOf(WEB, { ca, auth })).toBe(200);
    releaseSandboxImages('shop');
    await expect(ask(WEB, { ca, auth })).rejects.toMatchObject({ code: 'ECONNREFUSED' });
    await serveSandbox(host, at, servedOf(shop));
    expect(await statusOf(WEB, { ca, auth })).toBe(401);
    releaseSandboxImages('shop');
    expect(filesWith(cli.data, auth)).toEqual([]);
  }));
