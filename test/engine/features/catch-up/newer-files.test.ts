import { expect, it } from 'vitest';
import type { ListedPath } from '../../../../electron/engine/comparison/host/disk-listing.ts';
import { findNewerFiles } from '../../../../electron/engine/features/catch-up/newer-files.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { serverReading } from '../../../support/server-reading.ts';
import { sampleFile, storeSnapshot } from '../../../support/snapshots.ts';

const SECONDS = 1_700_000_000;
const KNOWN = [
  '/etc/passwd',
  '/etc/mill.conf',
  '/etc/resolv.conf',
  '/usr/bin/grind',
  '/var/lib/dpkg/status',
  '/home/al/notes',
  '/home/al/.ssh/authorized_keys',
  '/opt',
  '/opt/mill',
  '/opt/mill/.env',
  '/var/spool',
  '/var/spool/cron',
  '/var/spool/cron/crontabs',
  '/var/spool/cron/crontabs/al',
  '/srv',
  '/srv/price-list',
  '/var',
  '/var/lib',
  '/var/lib/dpkg',
];

const listed = (path: string): ListedPath => ({
  path,
  type: 'f',
  uid: 0,
  gid: 0,
  mode: '644',
  size: 10,
  modified: SECONDS,
  inode: '',
  capabilities: '',
  package: '',
});

/** @param changes The size and age of each file that differs from production's listing, or null if it is missing. */
async function find(changes: Record<string, [size: number, later: number] | null>): Promise<string[]> {
  const home = {
    id: 'folder:/home',
    kind: 'folder',
    name: '/home',
    path: '/home',
    workloads: [],
    owner: null,
    size: null,
    files_of: null,
  } as const;
  const reading = await serverReading({ data: [{ ...home, workloads: [] }] }, [
    sampleFile('/etc/mill.conf', 'speed=slow'),
    sampleFile('/home/al/.ssh/authorized_keys', 'ssh-ed25519 made-up'),
  ]);
  const stored = await storeSnapshot(commandFolder().data, reading);
  const parts = ['/srv', '/var'].map((path) => ({ path, class: 'settings', bytes: 0, files: null }) as const);
  const snapshot = { ...stored, storage: { parts, used_bytes: null } };
  const files = [...new Set([...KNOWN, ...Object.keys(changes)])].sort().flatMap((name) => {
    const [size, later] = changes[name] ?? [10, 0];
    return changes[name] === null ? [] : { name, size, mtimeMs: (SECONDS + later) * 1000 };
  });
  const { settings = [], others = [] } = Object.groupBy(files, ({ name }) =>
    name.startsWith('/etc/') ? 'settings' : 'others',
  );
  return findNewerFiles(
    { settings, others },
    { snapshot, neighbours: [], disk: KNOWN.map(listed), matchedMs: SECONDS * 1000 },
  );
}

it("finds nothing in new data, logs and the server's own files", async () => {
  expect(
    await find({
      '/home/al/notes': [99, 60],
      '/home/bo/new': [1, 60],
      '/var/log/x': [1, 60],
      '/borgmatic/postgresql_databases/localhost/orders': [1, 60],
      '/etc/resolv.conf': [11, 60],
    }),
  ).toEqual([]);
});

it('does not take a home folder that the backup excludes for a revoked key', async () => {
  expect(await find({ '/home/al/notes': null, '/home/al/.ssh/authorized_keys': null })).toEqual([]);
});

it.each<[string, [number, number] | null, string]>([
  ['/etc/mill.conf', [10, 60], '/etc/mill.conf'],
  ['/etc/mill.conf', null, '/etc/mill.conf'],
  ['/etc/copied-with-its-time', [10, -900], '/etc/copied-with-its-time'],
  ['/var/lib/dpkg/status', [11, 0], '/var/lib/dpkg/status'],
  ['/usr/local/bin/sift', [5, 0], '/usr/local/bin/sift'],
  ['/srv/price-list', [5, 0], '/srv/price-list'],
  ['/srv/price-list', [10, 60], '/srv/price-list'],
  ['/opt/mill/.env', [10, 60], '/opt/mill/.env'],
  ['/var/spool/cron/crontabs/al', [10, 60], '/var/spool/cron/crontabs/al'],
  ['/home/al/.ssh/authorized_keys', null, '/home/al/.ssh/authorized_keys'],
  ['/var/lib/sieve/state', [5, 0], '/var/lib/sieve'],
  ['/srv/wiki/index.txt', [5, 0], '/srv/wiki'],
])('finds %s (%j)', async (path, change, found) => {
  expect(await find({ [path]: change })).toContain(found);
});
