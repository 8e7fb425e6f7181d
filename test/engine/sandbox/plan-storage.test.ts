import { expect, it } from 'vitest';
import type { DataItem } from '../../../electron/contract/snapshot.ts';
import { findMemoryShortage, planStorage, storedByServer } from '../../../electron/engine/sandbox/plan-storage.ts';

const item = (kind: DataItem['kind'], path: string): DataItem => ({
  id: `${kind}:${path}`,
  kind,
  name: path,
  path,
  workloads: [],
  owner: null,
  size: 3e9,
  files_of: null,
});
const file = (path: string) => ({ path, kind: 'file', uid: 0, gid: 0, mode: 0o600, size: 1, hint: '0000' }) as const;
const VOLUME = '/var/lib/docker/volumes/shop_conf/_data';
const data = [
  ...['/srv/app', '/srv/app/db', '/srv/apples', '/var/www/uploads'].map((path) => item('folder', path)),
  ...[VOLUME, '/var/bound'].map((path) => item('volume', path)),
];
const snapshots = [
  { data, files: [file('/srv/app/conf/key')] },
  { data, files: ['/var/www/.env', `${VOLUME}/a/key`, '/var/tmp/shop/.env'].map(file) },
];
const mountsOn = (isLaptop: boolean): string[] =>
  planStorage(snapshots, isLaptop).mounts.map(([how, , path]) => `${how} ${path}`);

it("keeps every folder with a snapshot's file off the laptop's disk", () => {
  expect(mountsOn(true)).toEqual([
    'disk /var/bound',
    'disk /srv/apples',
    'memory /var/tmp/shop',
    'disk /var/www/uploads',
    `memory ${VOLUME}`,
  ]);
  expect(mountsOn(false)).toContain('disk /srv/app');
});

it("keeps a server's data on disk, although it contains settings", () => {
  const server = {
    data: [item('folder', '/home')],
    files: [file('/home/kim/.ssh/authorized_keys')],
    database_servers: [{ data_directory: '/srv/database' }],
  };
  expect(planStorage([storedByServer(server)], true)).toEqual({
    mounts: [
      ['disk', '-', '/home'],
      ['disk', '-', '/srv/database'],
    ],
    inMemory: [],
  });
});

it('says how much memory such folders need', () => {
  const plan = planStorage(snapshots, true);
  expect(findMemoryShortage(plan, '8000000\n7000000\n')).toBeNull();
  expect(findMemoryShortage(plan, '8000000\n5000000\n')).toMatch(/^6 GB of free memory .* \/srv\/app /u);
});
