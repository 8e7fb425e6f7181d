import { expect, it } from 'vitest';
import type { DataItem } from '../../../electron/contract/snapshot.ts';
import { findUnrestoredFiles } from '../../../electron/engine/snapshots/checks/unrestored/find-unrestored-files.ts';
import { SnapshotCatalog } from '../../../electron/engine/snapshots/store/catalog.ts';
import { describeFolders, findingsOfUnrestored } from '../../../electron/engine/snapshots/store/unrestored-files.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { sampleFile, sampleReading } from '../../support/snapshots.ts';
import { createLocalHost } from './local-host.ts';

useCheapScryptStandIn();

const DATABASE: DataItem = {
  id: 'volume:pg',
  kind: 'volume',
  name: 'pg',
  path: '/var/lib/docker/volumes/shop_pg/_data',
  workloads: [],
  owner: null,
  size: null,
  files_of: 'db',
};
const reading = await sampleReading({ deployment: { data: [DATABASE] } });
const shop = { ...reading.deployment, files: [...reading.files, { path: '/srv/reports' }, { path: '/etc/crontab' }] };
const find = (names: string, only = ['media', 'dumps/shop-*.sql', 'dumps/site.tar/html']): string =>
  describeFolders(findUnrestoredFiles(names.split(/\s+/u), only, [shop]));

const SERVER = `etc/crontab etc/fstab etc/ssh/sshd_config srv/reports/2026/1.tsv srv/shop/.env srv/shop/compose.yaml
  srv/shop/compose.blackstart.yaml srv/shop/app/Dockerfile srv/shop/app/src/index.php srv/shop/media/1.jpg
  dumps/shop-1.sql dumps/shop-1.sql.sha256 dumps/globals.sql dumps/site.tar var/lib/docker/volumes/metadata.db
  var/lib/docker/volumes/shop_pg/_data/base/1 var/lib/docker/volumes/old/_data/1`;
const LEFT = 'etc (2 of 3 files), srv/shop/app (2 files), srv/reports (1 file) and var/lib/docker/volumes/old (1 file)';

it('names the topmost folders that nothing restores or stores, without the operating system', () => {
  expect(find(SERVER)).toBe(LEFT);
  expect(find(`${SERVER} swapfile usr/bin/ls boot/grub/x var/log/syslog var/lib/docker/overlay2/a/b`)).toBe(LEFT);
  expect(findUnrestoredFiles(['a/b'], ['.'], [shop])).toEqual([]);
});

it("does not name borgmatic's own manifest", () => {
  const names = ['borgmatic/bootstrap/manifest.json', 'root/.borgmatic/bootstrap/manifest.json'];
  expect(findUnrestoredFiles(names, [], [shop])).toEqual([]);
});

it.each(['', 'shop/', 'daily.0/srv/shop/'])('recognises stored files below "%s"', (top) => {
  expect(find(`${top}.env ${top}media/1.jpg ${top}app/Dockerfile`)).toBe(`${top}app (1 file)`);
});

it('names the parent of many folders', () => {
  const many = Array.from({ length: 20 }, (_, index) => `srv/shop/src${index}/a`).join(' ');
  expect(find(`srv/shop/.env ${many} srv/reports/1`)).toBe('srv/shop (20 of 21 files) and srv/reports (1 file)');
});

it('counts the files of the smallest folders that it does not name', () => {
  const homes = Array.from({ length: 25 }, (_, index) => `home/user${index}/a`).join(' ');
  expect(find(`${homes} etc/a etc/b`)).toMatch(/^etc \(2 files\), .* and 6 smaller folders \(6 files\)$/u);
});

it('hands over a build context, and knows the folders, also on a laptop that imported the history', async () => {
  const files = [sampleFile('/srv/shop/compose.yaml', 'services: {web: {build: ./app}}')];
  const { home, handOver } = await createLocalHost(async () => ({ ...reading, files }));
  const other = new SnapshotCatalog(`${home}/other`);
  const folders = [{ path: 'srv/my reports', files: 1, total: 1 }];
  const made_at = Date.parse('2026-01-02T03:04:05.6Z');
  other.recordUnrestored('shop', [{ check: 'backup-nas', location: ['/nas'], made_at, folders }]);
  new SnapshotCatalog(home).mergeHistory('shop', other);
  expect((await handOver()).action_items).toEqual([expect.stringContaining('build context in /srv/shop/app ')]);
  const findings = new SnapshotCatalog(home).unrestored('shop').flatMap((one) => findingsOfUnrestored('shop', one));
  expect(findings.map(({ evidence }) => evidence)).toEqual([
    expect.stringContaining("blackstart restore /nas --time 2026-01-02T03:04:06Z --only 'srv/my reports' --to"),
  ]);
});
