import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { planAddresses, withNewAddresses } from '../../../electron/engine/rebuild/addresses.ts';
import { checkRebuild } from '../../../electron/engine/platforms/check-rebuild.ts';
import { serviceImages } from '../../../electron/engine/platforms/compose/rebuild/images.ts';
import { inspectEngine } from '../../../electron/engine/platforms/compose/rebuild/inspect-engine.ts';
import { projectOf } from '../../../electron/engine/platforms/compose/rebuild/project.ts';
import { HostFacts, inspectionScript } from '../../../electron/engine/rebuild/host-facts.ts';
import type { CheckRequest } from '../../../electron/engine/rebuild/platform.ts';
import { changesSinceAccepted, selectSnapshot } from '../../../electron/engine/rebuild/select-snapshot.ts';
import { SnapshotStore } from '../../../electron/engine/snapshots/store/store.ts';
import { SAMPLE_KEY, sampleFile, sampleImage, sampleWorkload, storeSnapshot } from '../../support/snapshots.ts';
import { sampleShop, SHOP_SETTINGS } from '../rebuild/sample-shop.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { NO_LINKS } from '../../../electron/contract/links.ts';
import { MEDIA_TYPES } from '../../../electron/engine/snapshots/store/oci.ts';
import { readUnpackedSize } from '../../../electron/engine/snapshots/store/unpacked-size.ts';
import { createServer } from 'node:net';
import { once } from 'node:events';
import { z } from 'zod';
import { volumeItem } from '../../support/measure-folder.ts';
import { compareProvisions, listProvisions, testProvisions } from '../../../electron/engine/rebuild/provisions.ts';
import { needOfHost } from '../../../electron/engine/platforms/links/named-addresses.ts';
import { describeAccountsError } from '../../../electron/engine/rebuild/database-servers.ts';
import { isInstallerPage } from '../../../electron/engine/rebuild/request-page.ts';
import { NO_CLUSTER } from '../../../electron/contract/engine-work.ts';
import { standInHost } from '../../support/rebuild-context.ts';
import { judgePageAnswer, readPageAnswer } from '../../../electron/engine/rebuild/page-request.ts';

useCheapScryptStandIn();

const dataDir = mkdtempSync(join(tmpdir(), 'rebuild-'));
afterAll(() => rmSync(dataDir, { recursive: true }));
const store = new SnapshotStore(dataDir);
const DAY = 86_400_000;
const config = sampleFile('/srv/shop/nginx.conf', 'listen 192.0.2.10:443; allow 192.0.2.100;');
const snapshot = await storeSnapshot(dataDir, await sampleShop({ files: [config] }), { now: Date.now() - 3 * DAY });

/** The output of the inspection on an empty Debian 12 host with Docker. */
const EMPTY_HOST = readFileSync(join(import.meta.dirname, 'empty-host.txt'), 'utf8');

async function check(stdout: string, more: Partial<CheckRequest> = {}) {
  const result = await checkRebuild({
    store,
    snapshot,
    settings: SHOP_SETTINGS,
    kube: NO_CLUSTER,
    values: {},
    env: {},
    system: { system: 'shop', works: { http: 'https://shop.example.com/' } },
    hosts: null,
    defaults: {},
    now: Date.now(),
    restorePoint: null,
    askServer: async () => null,
    wasEmpty: false,
    isQuick: false,
    isLive: true,
    signal: new AbortController().signal,
    open: () => store.open(snapshot, SAMPLE_KEY),
    host: standInHost(() => stdout),
    ...more,
  });
  const failures = result.findings.filter(({ outcome }) => outcome === 'fail');
  return { ...result, failures, failed: failures.map(({ about }) => about) };
}

describe('the target check', () => {
  it('passes on an empty host, and follows its address', async () => {
    const { findings, is_occupied, addresses, target_address } = await check(EMPTY_HOST);
    expect(findings.filter(({ outcome }) => outcome !== 'pass').map(({ about }) => about)).toEqual(['software']);
    expect([is_occupied, addresses]).toEqual([false, { '192.0.2.10': target_address }]);
  });

  it('tests mounts, stores and devices, and keeps the missing ones as differences', async () => {
    const listen = async () => {
      const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
      await once(server, 'listening');
      const { port } = z.object({ port: z.number() }).parse(server.address());
      return { server, need: needOfHost('store', { host: '127.0.0.1', port }, []) };
    };
    const open = await listen();
    const closed = await listen();
    onTestFinished(() => void open.server.close());
    closed.server.close();
    const mounts = ['/proc', '/mnt/films', '/mnt/scans'].map((path) => ({ path, type: 'nfs', source: 'nas:/all' }));
    const needy: typeof snapshot = {
      ...snapshot,
      data: mounts.slice(1).map(({ path }) => ({ ...volumeItem(path, path), id: `folder:${path}`, kind: 'folder' })),
      workloads: snapshot.workloads.map((one) => ({ ...one, privileges: ['device: /dev/ttyACM77'] })),
      links: { ...NO_LINKS, mounts, needs: [open.need, closed.need] },
    };
    const settings = { ...SHOP_SETTINGS, exclude: { 'folder:/mnt/films': 'The NAS has snapshots' } };
    const input = inspectionScript(needy, testProvisions(listProvisions(needy, settings)));
    const stdout = execFileSync('sh', { input, encoding: 'utf8' });
    const { findings } = await check(stdout, { snapshot: needy, settings });
    const lacking = ['/mnt/films', closed.need.name, '/dev/ttyACM77'].map((name): unknown =>
      expect.stringContaining(name),
    );
    const warnings = (wanted: string) =>
      findings.filter(({ about, outcome }) => about === wanted && outcome === 'warn').map(({ text }) => text);
    expect(warnings('provision')).toEqual(lacking);
    expect(warnings('disk')).toContainEqual(expect.stringContaining('/mnt/scans'));
    const host = standInHost(() => stdout);
    const rows = await compareProvisions(needy, { settings, values: {}, isLive: true, host });
    expect(rows.filter(({ result }) => result === 'different').map(({ item }) => item)).toEqual(lacking);
  });

  it('only warns if the clocks differ', async () => {
    const { findings, failed } = await check(`time ${Math.round((Date.now() + 30 * DAY) / 1000)}\n${EMPTY_HOST}`);
    expect(findings.find(({ about }) => about === 'clock')?.text).toBe(
      "The target's clock is 30 d ahead of this laptop's.",
    );
    expect(failed).toEqual([]);
  });

  it('warns if the snapshot last matched production long before the restore point', async () => {
    const warningsAfter = async (days: number) => {
      const { findings } = await check(EMPTY_HOST, { restorePoint: Date.parse(snapshot.taken_at) + days * DAY });
      return findings.filter(({ about }) => about === 'snapshot-age');
    };
    expect(await warningsAfter(2)).toEqual([]);
    expect(await warningsAfter(40)).toMatchObject([{ outcome: 'warn', text: expect.stringContaining('40 days') }]);
  });

  it('lists every problem at once, each with a fix', async () => {
    const unfit = `tcp 00000000:01BB\nmissing curl\n${EMPTY_HOST}`
      .replace('x86_64', 'aarch64')
      .replace(/^compose .*/mu, 'compose ')
      .replace(/^(disk \S+ \d+) \d+/gmu, '$1 100');
    const otherKey = SAMPLE_KEY.replace('SYJ', 'SYK');
    const { failed, failures } = await check(unfit, { open: () => store.open(snapshot, otherKey) });
    expect(failed).toEqual(['key', 'processor', 'software', 'software', 'disk', 'ports']);
    for (const { fix } of failures) expect(fix).toMatch(/\w/u);
  });

  it('counts a missing package as a failure, unless the operator has agreed and the target can install it', async () => {
    const lacking = `missing curl\ninstallable curl\n${EMPTY_HOST}`;
    const agreed = { isPreflight: true, values: { install_packages: 'cron,curl' } };
    expect(await check(lacking, { isPreflight: true })).toMatchObject({ failed: ['software'], installable: ['curl'] });
    expect((await check(lacking, agreed)).failed).toEqual([]);
    expect((await check(lacking, { ...agreed, values: { install_packages: 'cron' } })).failed).toEqual(['software']);
    expect((await check(lacking, { ...agreed, isPreflight: false })).failed).toEqual(['software']);
    expect(await check(`missing curl\n${EMPTY_HOST}`, agreed)).toMatchObject({ failed: ['software'], installable: [] });
  });

  it('refuses a snapshot for another processor, unless production emulated it', async () => {
    const images = snapshot.images.map((image) => ({ ...image, platform: 'linux/arm64/v8' }));
    const from = (platform: string) => ({
      snapshot: { ...snapshot, images, host: { ...(snapshot.host ?? expect.fail()), platform } },
    });
    const { failures } = await check(EMPTY_HOST, from('linux/arm64'));
    expect(failures).toMatchObject([{ about: 'processor', fix: 'Use a host with an arm64 processor.' }]);
    expect(failures[0]?.text).toMatch(/^The processor is amd64, but .* are built for arm64\.$/u);
    expect((await check(EMPTY_HOST, from('linux/amd64'))).failed).toEqual([]);
  });

  it('asks before it overwrites the system, but not its own work', async () => {
    const holding = `tcp 00000000:01BB\ncontainer shop-proxy-1 0.0.0.0:443->443/tcp\n${EMPTY_HOST}`;
    expect(await check(holding)).toMatchObject({ is_occupied: true, failed: [] });
    expect(await check(holding, { wasEmpty: true })).toMatchObject({ is_occupied: false, failed: [] });
  });

  it('names production and its running application, but not an empty server at its address', async () => {
    const old = { destination: 'root@127.0.0.1', host: '127.0.0.1', port: '' };
    const hosts = { old, now: old };
    const stopped = `container shop-proxy-1\n${EMPTY_HOST}`;
    const production = 'The target is the current production server of shop.';
    const running = 'The application is running on the target: shop-proxy-1.';
    expect((await check(`running shop-proxy-1\n${stopped}`, { hosts })).in_use).toBe(`${production} ${running}`);
    expect((await check(`running shop-proxy-1\n${stopped}`)).in_use).toBe(running);
    expect((await check(stopped, { hosts })).in_use).toBe(production);
    expect((await check(EMPTY_HOST, { hosts })).in_use).toBeUndefined();
  });

  it('asks before it overwrites a bound volume or a file outside the project', async () => {
    const disk = join(dataDir, "old disk's");
    const file = join(dataDir, 'proxy $HOME.conf');
    const [volume = expect.fail()] = snapshot.data.filter(({ kind }) => kind === 'volume');
    const [like = expect.fail()] = snapshot.files;
    const own = { ...snapshot, data: [{ ...volume, path: disk }], files: [{ ...like, path: file }] };
    // The function stands in for a host without Docker.
    const input = `docker() { return 127; }\n${inspectionScript(own, inspectEngine(own))}`;
    const content = async () =>
      (await check(execFileSync('sh', { input, encoding: 'utf8' }), { snapshot: own, open: null })).findings.at(-1);
    mkdirSync(disk);
    expect(await content()).toMatchObject({ about: 'content', outcome: 'pass' });
    for (const path of [join(disk, 'PG_VERSION'), file]) writeFileSync(path, '');
    expect((await content())?.text).toBe(`The target already holds shop: files in ${disk}, ${file}.`);
  });

  it('asks before a live rebuild mounts remote storage, whether it is declared or exists on the target', async () => {
    const mounts = [{ kind: 'volume', source: 'pg', target: '/pg', is_read_only: false } as const];
    const withVolume = (more: object) => ({
      ...snapshot,
      workloads: snapshot.workloads.map((workload) => ({ ...workload, mounts })),
      runtime: { ...projectOf(snapshot), volumes: [{ key: 'pg', name: 'shop_pg', is_external: false, ...more }] },
    });
    const named = (kind: string) => ({
      is_occupied: true,
      findings: expect.arrayContaining([
        expect.objectContaining({ text: expect.stringContaining(`shop_pg (${kind})`) }),
      ]),
    });
    const declared = { snapshot: withVolume({ remote: 'nfs' }), open: null };
    expect(await check(EMPTY_HOST, declared)).toMatchObject(named('nfs'));
    expect(await check(EMPTY_HOST, { ...declared, isLive: false })).toMatchObject({ is_occupied: false });

    const own = withVolume({});
    const found = (answer: string) => {
      const standInDocker = `docker() { case $1 in info) echo 27 / ;; volume) echo '${answer}' ;; esac; }`;
      const input = `${standInDocker}\n${inspectionScript(own, inspectEngine(own))}`;
      return check(execFileSync('sh', { input, encoding: 'utf8' }), { snapshot: own, open: null });
    };
    expect(await found('local cifs //nas/pg')).toMatchObject(named('cifs'));
    expect(await found('rclone none /mnt/pg')).toMatchObject(named('rclone'));
    expect(await found(`local none ${dataDir}`)).toMatchObject({ is_occupied: true });
    expect(await found(`local none ${mkdtempSync(join(dataDir, 'empty'))}`)).toMatchObject({ is_occupied: false });
  });

  it('fails on a full disk even if the target holds the system, unless this run filled it', async () => {
    const full = `container shop-web-1\n${EMPTY_HOST}`.replace(/^(disk \S+ \d+) \d+/gmu, '$1 100');
    expect((await check(full)).failed).toEqual(['disk']);
    expect((await check(full, { wasEmpty: true })).failed).toEqual([]);
  });

  it('counts the same needs without Docker, and finds the disk of the containerd store', async () => {
    const bin = mkdtempSync(join(dataDir, 'bin'));
    const disksWith = async (dockerStandIn: string) => {
      writeFileSync(join(bin, 'docker'), `#!/bin/sh\n${dockerStandIn}\n`, { mode: 0o755 });
      const input = inspectionScript(snapshot, inspectEngine(snapshot));
      const stdout = execFileSync('sh', { input, env: { PATH: `${bin}:/usr/bin:/bin`, HOME: bin }, encoding: 'utf8' });
      const { disks = [] } = await check(stdout);
      const total = disks.reduce((sum, { needed }) => sum + needed, 0);
      return { total, inDockerFolder: disks.find(({ mount }) => mount === '/dev')?.needed ?? 0 };
    };
    const running = (driver: string): string =>
      `case $3 in *RootDir*) echo 29.1.0 /dev ;; *Status*) echo ${driver} ;; esac`;
    const classic = await disksWith(running('extfs'));
    const containerd = await disksWith(running('io.containerd.snapshotter.v1'));
    expect(containerd.inDockerFolder).toBeLessThan(classic.inDockerFolder);
    expect(containerd.total).toBe(classic.total);
    expect((await disksWith('exit 127')).total).toBe(classic.total);
  });

  it.each([
    ['unknown', ''],
    ['unknown', 'disk images 65024'],
    ['unknown', 'disk images  58732764 /'],
    ['fail', 'disk images 7 0 /var'],
    ['warn', '$&\npossible-disk images 7 0 /var'],
  ])('gives the outcome %s if the disk for images is reported as %j', async (expected, line) => {
    const { findings } = await check(EMPTY_HOST.replace(/^disk images .*/mu, line));
    const open = findings.filter(({ about, outcome }) => about === 'disk' && outcome !== 'pass');
    expect(open).toMatchObject([{ outcome: expected }]);
  });

  it('counts a compressed layer with its unpacked size', () => {
    const sizeOf = (type: string, bytes: Buffer): number => {
      const path = join(dataDir, 'layer');
      writeFileSync(path, bytes);
      return readUnpackedSize({ mediaType: `${MEDIA_TYPES.layer}${type}`, digest: '', size: bytes.length }, path);
    };
    const content = Buffer.alloc(500_000, 'text');
    expect(sizeOf('', content)).toBe(500_000);
    expect(sizeOf('+gzip', gzipSync(content))).toBe(500_000);
    const inMembers = Buffer.concat([gzipSync(content), gzipSync('')]);
    expect(sizeOf('+gzip', inMembers)).toBe(3 * inMembers.length);
  });

  it('says that a job stays paused although the system file does not list it', async () => {
    const { findings } = await check(EMPTY_HOST, { settings: { ...SHOP_SETTINGS, paused: [] } });
    expect(findings).toContainEqual(
      expect.objectContaining({ outcome: 'warn', text: expect.stringMatching(/^worker .* stays paused/u) }),
    );
  });

  it('warns that podman-compose shows secrets in arguments, unless the target hides processes', async () => {
    const runtime = { ...projectOf(snapshot), engine: 'podman' } as const;
    const warns = async (stdout: string, own = snapshot) =>
      (await check(stdout, { snapshot: own })).findings.some(({ fix }) => fix?.includes('hidepid'));
    expect(await warns(EMPTY_HOST, { ...snapshot, runtime })).toBe(true);
    expect(await warns(`hidepid\n${EMPTY_HOST}`, { ...snapshot, runtime })).toBe(false);
    expect(await warns(EMPTY_HOST)).toBe(false);
  });

  it('does not report a host as empty if its inspection was interrupted', async () => {
    expect(await check(EMPTY_HOST.slice(0, 60))).toMatchObject({ is_occupied: true, failed: ['login'] });
  });

  it('finds a corrupt layer even if the login is refused', async () => {
    const reading = await sampleShop({ images: { extra: await sampleImage('shop/extra:1') } });
    const own = await storeSnapshot(dataDir, reading, { system: 'other' });
    const [layer = ''] = store.images.layerPaths(own, reading.images.at(-1)?.id ?? '');
    writeFileSync(layer, readFileSync(layer).reverse());
    const host = standInHost(() => ({ ok: false, isStarted: false, error: 'Denied.' }));
    const { failed } = await check('', { snapshot: own, open: null, host });
    expect(failed).toEqual(['images', 'login']);
  });
});

describe("the old host's address", () => {
  it('is replaced only where it is the whole address', () => {
    const { content } = withNewAddresses(config, { '192.0.2.10': '198.51.100.7' });
    expect(Buffer.from(content).toString()).toBe('listen 198.51.100.7:443; allow 192.0.2.100;');
  });

  it('is asked for if the target has several', () => {
    const facts = new HostFacts('ip 198.51.100.7/24 eth0\nip 203.0.113.9/24 eth1\nip 172.17.0.1/16 docker0\n');
    expect(planAddresses(snapshot, [config], facts, '').findings).toMatchObject([{ outcome: 'fail' }]);
    expect(planAddresses(snapshot, [config], facts, '192.0.2.10=203.0.113.9').map).toEqual({
      '192.0.2.10': '203.0.113.9',
    });
    expect(planAddresses(snapshot, [config], facts, '192.0.2.10=$(id)').findings).toMatchObject([{ outcome: 'fail' }]);
  });
});

it('selects the snapshot of the restore point, and lists what nobody has accepted', async () => {
  const moved = await sampleImage('shop/web:latest', [{ version: '2' }]);
  const reading = await sampleShop({ files: [config], images: { web: moved } });
  reading.deployment.workloads[1] = sampleWorkload('web', moved, { privileges: ['privileged'] });
  reading.deployment.workloads[2] = sampleWorkload('worker', moved, { role: 'job' });
  const later = await storeSnapshot(dataDir, reading, { now: Date.now() - DAY });
  const twoAndAHalfDaysAgo = Date.now() - 2.5 * DAY;
  expect(selectSnapshot(store, 'shop', '', twoAndAHalfDaysAgo).id).toBe(snapshot.id);
  expect(selectSnapshot(store, 'shop', 'latest', twoAndAHalfDaysAgo).id).toBe(later.id);
  expect(() => selectSnapshot(store, 'shop', '../other', null)).toThrow('has no snapshot');
  expect(changesSinceAccepted(store, later)).toBeNull();
  store.recordAccepted('shop', snapshot.id);
  expect(changesSinceAccepted(store, snapshot)).toEqual([]);
  expect(changesSinceAccepted(store, later)?.map(({ what }) => what)).toEqual(['image', 'image', 'privileges']);
});

it('names an edited site file of a proxy in the review, among more files than are compared by content', async () => {
  const others = Array.from({ length: 100 }, (_, index) =>
    sampleFile(`/etc/nginx/${index}.map`, 'default upstream_number_one;'),
  );
  const site = '/etc/nginx/sites-available/desk';
  const stored = async (port: number) => {
    const files = [...others, sampleFile(site, `proxy_pass http://127.0.0.1:${port};`)];
    return storeSnapshot(dataDir, await sampleShop({ files }), { system: 'edge' });
  };
  store.recordAccepted('edge', (await stored(8080)).id);
  const names = changesSinceAccepted(store, await stored(8081))?.map(({ name }) => name);
  expect(names).toEqual([site, expect.stringContaining('compared only by size')]);
});

it('renames an image only if its name would not identify it after a load', () => {
  const idOf = (digit: string): string => `sha256:${digit.repeat(64)}`;
  const images = [
    ['shop-proxy', '1'],
    [`postgres:15@${idOf('a')}`, '2'],
    ['shop/web:latest', '3'],
    ['docker.io/shop/web', '4'],
    ['registry.example.com:5000/tool', '5'],
  ] as const;
  const [like = expect.fail()] = snapshot.workloads;
  const workloads = images.map(([name, digit]) => ({ ...like, image: { name, id: idOf(digit) } }));
  expect(serviceImages({ ...snapshot, workloads }).map(({ name }) => name)).toEqual([
    'shop-proxy:latest',
    'localhost/blackstart:shop-222222222222',
    'localhost/blackstart:shop-333333333333',
    'localhost/blackstart:shop-444444444444',
    'registry.example.com:5000/tool:latest',
  ]);
});

it.each([
  ['<title>WordPress &rsaquo; Installation</title>', true],
  ['<title>Installation - Gitea: Git with a cup of tea</title>', true],
  ['<title>Shop</title><div class="page-content install">', true],
  ['<title>Installation guide for the storm lantern</title>', false],
  ['<title>Teapots</title> Setup takes a minute.', false],
])('distinguishes an installer from a page with data: %s', (html, expected) => {
  expect(isInstallerPage(html)).toBe(expected);
});

it('reads the HTTP status from a curl that cannot write it to stderr', () => {
  const stderr = "curl: unknown --write-out variable: 'stderr'\n";
  const fault = (stdout: string) => judgePageAnswer(readPageAnswer(`${stdout}\n`, stderr), [200], 'Teapot');
  expect(fault('<p>Teapot</p>HTTP 200')).toBeNull();
  expect(fault('<p>Teapot HTTP 200</p>HTTP 503')).toBe('The HTTP status is 503, not 200.');
});

it('says why an account was refused, without its password hash', () => {
  const statement = "--------------\nALTER USER `shop`@`%` IDENTIFIED BY PASSWORD '*0A1B'\n--------------\n\n";
  const said = (line: string) => describeAccountsError({ stderr: statement + line, error: statement + line });
  const denied = 'ERROR 1227 (42000) at line 2: Access denied';
  expect(said(`${denied}\n`)).toBe(denied);
  expect(said("ERROR 1064 (42000) at line 2: Check the syntax near 'AS 0x0A1B' at line 1\n")).not.toContain('0A1B');
});
