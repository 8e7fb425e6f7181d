// @needs zip
/** The backups imitate each tool's file names and first bytes. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { listAbsentMounts } from '../../../electron/engine/detection/parts/absent-mounts.ts';
import { commandFolder } from '../../support/command-folder.ts';
import { makeBench } from '../../support/probe.ts';
import { proveAs } from '../../support/prove-file.ts';
import { proveIn } from '../../support/prove.ts';
import { shellIn } from '../../support/restore.ts';

const place = commandFolder();
const bench = makeBench();
const DLIST = 'duplicati-20260425T030000Z.dlist.zip';
const DBLOCK = `duplicati-b${'a1'.repeat(16)}.dblock.zip`;
const SNAPSHOT = 'ct/101/2026-04-25T03:00:00Z';
const VOLUME = 'longhorn/backupstore/volumes/a9/02/pvc-1';
const streamOf = (head: string): Buffer => Buffer.from(head.padEnd(4096, '\0'), 'latin1');
const ZFS = streamOf(`${'\0'.repeat(8)}\xac\xcb\xba\xf5\x02`);

function write(name: string, content: string | Buffer): void {
  const path = join(place.folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
}

beforeAll(() => {
  const files = {
    'kopia/kopia.repository.f': '{}',
    [`locked/${DLIST}.aes`]: 'AES',
    [`pbs/${SNAPSHOT}/root.pxar.didx`]: 'index',
    [`pbs/.chunks/abab/${'ab'.repeat(32)}`]: 'chunk',
    [`spaces/ns/office/${SNAPSHOT}/index.json.blob`]: 'index',
    [`${VOLUME}/volume.cfg`]: '{}',
    [`${VOLUME}/blocks/ab/ab/${'ab'.repeat(32)}.blk`]: 'block',
    'zfs/tank@daily': ZFS,
    'packed/tank.zfs.zst': zstdCompressSync(ZFS),
    'btrfs/home.20260425.btrfs.gz': gzipSync(streamOf('btrfs-stream\0\x01')),
    'vm/vzdump-qemu-100-2026_04_25-03_00_00.vma.zst': zstdCompressSync(streamOf('VMA')),
    'old/vzdump-qemu-100-2026_04_25-03_00_00.vma.lzo': streamOf('\x89LZO'),
  };
  for (const [name, content] of Object.entries(files)) write(name, content);
  shellIn(
    place,
    `mkdir duplicati; echo {} > manifest; zip -q duplicati/${DLIST} manifest; zip -q duplicati/${DBLOCK} manifest
    cp duplicati/${DLIST} ${bench.folder}; for tool in duplicati pbs longhorn packed; do tar -cf $tool.tar $tool; done`,
  );
});
afterAll(() => {
  place.remove();
  bench.remove();
});

it.each(
  Object.entries({
    'kopia restore': ['kopia'],
    'duplicati-cli restore': ['duplicati', `duplicati/${DBLOCK}`, 'locked', 'duplicati.tar'],
    '--repository HOST:DATASTORE': ['pbs', `pbs/${SNAPSHOT}`, 'spaces', 'pbs.tar'],
    '--output-format raw': ['longhorn', VOLUME, 'longhorn.tar'],
    'POOL/NEW < FILE': ['zfs', 'packed', 'packed.tar'],
    'btrfs receive': ['btrfs'],
    'vma extract': ['vm'],
    'lzop -d': ['old'],
  }).flatMap(([command, paths]) => paths.map((path) => [path, command])),
)('does not verify %s, and advises "%s"', async (path, command) => {
  const { proofs, status } = await proveIn(place, path);
  expect(proofs.map(({ outcome, summary }) => [outcome, summary])).toEqual([
    ['unknown', expect.stringContaining(command)],
  ]);
  expect(status).toBe(1);
});

it('does not verify a Duplicati volume for a check that names the format zip', async () => {
  expect(await proveAs(bench, 'zip', DLIST)).toMatchObject({ outcome: 'unknown' });
});

it('verifies a container archive, and warns of the mount that it lacks', async () => {
  write('ct/etc/vzdump/pct.conf', 'mp0: /tank/files,mp=/srv/files\nmp1: local:disk-1,mp=/srv/files2\n');
  write('ct/srv/files2/index.html', 'hello');
  shellIn(place, 'tar -czf vzdump-lxc-101.tar.gz -C ct .');
  const { proof, status } = await proveIn(place, 'vzdump-lxc-101.tar.gz');
  expect([proof.outcome, status]).toEqual(['warn', 0]);
  expect(proof.summary).toContain('mounts /srv/files (from /tank/files), but');
});

it('lists only the data mounts without files', () => {
  const fstab = String.raw`# /dev/old /old ext4
    UUID=1 / ext4 defaults 0 1
    UUID=2 /boot/efi vfat umask=0077
    /swap.img none swap sw
    tmpfs /var/cache/app tmpfs size=1G
    /dev/sr0 /media/cdrom0 udf,iso9660 user,noauto
    /dev/sdb1 /home ext4 defaults
    /home /export/home none bind
    nas:/photos /srv/my\040photos/ nfs defaults`;
  const pctConf = [
    'mp0: mp=/data,volume=/tank/data,backup=1',
    'mp1: local:disk-1,mp=/empty,backup=1',
    'lxc.mount.entry: /dev/net/tun dev/net/tun none bind,create=file',
    'lxc.mount.entry: /tank/music mnt/music none bind,create=dir',
    '[before-upgrade]',
    'mp2: /tank/old,mp=/old',
  ].join('\n');
  expect(listAbsentMounts({ fstab, pctConf }, (path) => path === '/home')).toEqual([
    { path: '/srv/my photos', source: 'nas:/photos' },
    { path: '/data', source: '/tank/data' },
    { path: '/mnt/music', source: '/tank/music' },
  ]);
});
