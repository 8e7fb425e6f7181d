/** A small whole server with real layers, for tests that need no host. */
import { hash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect } from 'vitest';
import type { StoragePart } from '../../electron/contract/server-storage.ts';
import type { DataItem, Deployment, Snapshot, WholeServer, Workload } from '../../electron/contract/snapshot.ts';
import { splitMembers } from '../../electron/engine/backups/formats/tar/tar-members.ts';
import { ByteSource } from '../../electron/engine/backups/layers/byte-source.ts';
import { imagesOfLayers } from '../../electron/engine/snapshots/store/layer-images.ts';
import type { FetchFiles, PlannedLayer, ServerSetup } from '../../electron/engine/snapshots/store/source.ts';
import type { CommandFolder } from './command-folder.ts';
import { rebuildFiles } from './rebuild-files.ts';
import { sampleFile, type SampleReading, sampleReading, storeSnapshot, tarOf } from './snapshots.ts';
import { type Need, NO_LINKS } from '../../electron/contract/links.ts';

/** The content of the layers, keyed by path. */
export const SERVER_FILES = {
  '/usr/bin/dash': 'a shell',
  '/usr/sbin/nginx': 'a web server',
  '/var/lib/vpn/identity': 'made-up-identity-of-the-vpn',
};
export const SHADOW = 'anna:made-up-password-hash:20000::::::\n';

const WORKLOADS = (
  [
    ['nginx.service', 'proxy'],
    ['mariadb.service', 'database'],
  ] as const
).map(([name, role]): Workload => ({
  name,
  role,
  is_running: true,
  image: null,
  user: '',
  ports: [],
  mounts: [],
  privileges: [],
}));

const RUNTIME: WholeServer = {
  kind: 'server',
  release: 'debian 12 amd64',
  version: '252',
  units: WORKLOADS.map(({ name }) => ({ name, is_enabled: true, is_packaged: true, triggers: [] })),
  accounts: [{ name: 'anna', uid: 1000, group: 'anna', groups: [], home: '/home/anna', shell: '/bin/sh' }],
  groups: [{ name: 'anna', gid: 1000 }],
  packages: [
    { name: 'dash', version: '0.5.12-2', is_base: true },
    { name: 'nginx', version: '1.22.1-9' },
  ],
  jobs: [],
  programs: [],
  firewalls: ['nftables.service'],
  cron_files: [],
  network_mounts: [{ source: 'nas.invalid:/media', type: 'nfs4', path: '/mnt/media' }],
};

const SETUP: ServerSetup = {
  status: '',
  diversions: '',
  deleted: [],
  disabled: [],
  supporting: [],
  mounts: [],
  interface: 'eth0',
  logs: [],
  devices: [],
  attributed: [],
};

const PARTS: StoragePart[] = [
  { class: 'data', path: '/srv/scans', bytes: 2.1e9, files: 840 },
  { class: 'data', path: '/home', bytes: 37e9, files: 9_100 },
  { class: 'databases', path: '/var/lib/mysql', bytes: 1.2e9, files: null },
  { class: 'other-system', path: '/var/lib/docker', bytes: 14.7e9, files: null },
  { class: 'software', path: '/usr/bin', bytes: 1.9e9, files: 2 },
  { class: 'settings', path: '/etc', bytes: 24e6, files: 1 },
  { class: 'settings', path: '/var/lib/vpn', bytes: 4096, files: 1 },
  { class: 'not-needed', path: '/var/log', bytes: 4e9, files: 70 },
  { class: 'own', path: '/boot', bytes: 0.3e9, files: 12 },
];

const toFolder = (path: string): DataItem => ({
  id: `folder:${path}`,
  kind: 'folder',
  name: path,
  path,
  workloads: [],
  owner: { uid: 0, gid: 0, mode: 0o755 },
  size: 1000,
  files_of: null,
});

const DEPLOYMENT: Omit<Deployment, 'images'> = {
  runtime: RUNTIME,
  host: {
    address: 'root@office.invalid',
    name: 'office',
    platform: 'linux/amd64',
    os: 'Debian 12',
    host_keys: [],
    ip_addresses: ['192.0.2.10'],
  },
  workloads: WORKLOADS,
  certificates: [],
  data: [
    { ...toFolder('wiki'), id: 'database:mariadb.service/wiki', kind: 'database', path: null, owner: null, size: null },
    toFolder('/home'),
    toFolder('/srv/scans'),
  ],
  database_servers: [
    {
      id: 'mariadb.service',
      engine: 'mariadb',
      version: '10.11.18',
      administrator: 'root',
      port: 3306,
      available_extensions: [],
      databases: [{ name: 'wiki', owner: '', encoding: 'utf8mb4', collation: 'utf8mb4_general_ci', extensions: [] }],
      accounts: [],
      data_directory: '/var/lib/mysql',
    },
  ],
  gaps: [],
  storage: { parts: PARTS, used_bytes: null },
};

export function sampleServer(contents: Readonly<Record<string, string>> = SERVER_FILES): SampleReading {
  const toLayer = (kind: PlannedLayer['kind'], name: string, path: string): PlannedLayer => {
    const text = contents[path] ?? '';
    return { kind, name, id: hash('sha256', text), files: [{ path, size: text.length, modified: 0 }] };
  };
  const layers = [
    toLayer('package', 'dash', '/usr/bin/dash'),
    toLayer('package', 'nginx', '/usr/sbin/nginx'),
    toLayer('files', '/var/lib/vpn', '/var/lib/vpn/identity'),
  ];
  const fetchFiles: FetchFiles = async function* (files) {
    const archive = await tarOf(Object.fromEntries(files.map(({ path }) => [`.${path}`, contents[path] ?? ''])));
    yield* splitMembers(new ByteSource(Readable.from([archive])));
  };
  return {
    images: [],
    layers,
    fetchFiles,
    deployment: { ...DEPLOYMENT, images: imagesOfLayers(layers, 'linux/amd64') },
    files: [sampleFile('/etc/shadow', SHADOW, { mode: 0o640 })],
    values: { secrets: {}, workloads: {}, database_accounts: {}, server: SETUP },
  };
}

/** Adds the signed system "office" in a folder of that name. No backup has /srv/scans. */
export async function addSampleServer(cli: CommandFolder): Promise<Snapshot> {
  const reading = sampleServer();
  const fields: Parameters<typeof rebuildFiles>[1] = {
    system: 'office',
    targets: { rto: '4h', rpo: '24h' },
    places: { server: { ssh: 'root@office.invalid' } },
    backups: { wiki: { at: '/mnt/nas/office/wiki-*.sql' }, home: { at: '/mnt/nas/office/home-*.tar' } },
    snapshot: {
      server: 'all',
      on: 'server',
      data: ['/home'],
      exclude: { 'mount:/mnt/media': 'The NAS is replicated' },
    },
  };
  const restores = [
    { backup: 'wiki', item: 'database:mariadb.service/wiki' },
    { backup: 'home', item: 'folder:/home' },
  ];
  return addSystem(cli, reading, fields, restores);
}

/** Adds a Compose project without data. */
export async function addSampleProject(
  cli: CommandFolder,
  system: string,
  host: string,
  needs: Need[] = [],
): Promise<Snapshot> {
  const deployment = { host: DEPLOYMENT.host, data: [], database_servers: [], links: { ...NO_LINKS, needs } };
  const fields = {
    system,
    targets: { rto: '4h', rpo: '24h' },
    places: { server: { ssh: `root@${host}` } },
    snapshot: { compose: system, on: 'server' },
  };
  return addSystem(cli, await sampleReading({ deployment }), fields, []);
}

async function addSystem(
  cli: CommandFolder,
  reading: SampleReading,
  fields: Parameters<typeof rebuildFiles>[1],
  restores: Parameters<typeof rebuildFiles>[2],
): Promise<Snapshot> {
  const { system } = fields;
  const files = rebuildFiles(reading.deployment, fields, restores);
  mkdirSync(join(cli.folder, system));
  for (const [name, text] of Object.entries(files))
    if (restores.length > 0 || !name.includes('-restore.')) cli.write(`${system}/${name}`, text);
  const added = await cli.run('runbook', 'add', join(cli.folder, system), '--link', '--sign', '--by', 'Kim');
  expect(added.status, added.stdout + added.stderr).toBe(0);
  return storeSnapshot(cli.data, reading, { system });
}
