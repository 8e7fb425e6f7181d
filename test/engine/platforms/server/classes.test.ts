import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { pathMatcher } from '../../../../electron/engine/platforms/server/name-patterns.ts';
import { NOT_NEEDED, OWN_PATHS } from '../../../../electron/engine/platforms/server/not-restored.ts';
import {
  ancestorsOf,
  DiskClasses,
  type DiskRules,
} from '../../../../electron/engine/platforms/server/read/disk-classes.ts';
import { parseLayout } from '../../../../electron/engine/platforms/server/read/layout.ts';
import { PackageFiles } from '../../../../electron/engine/platforms/server/read/package-files.ts';
import { planLayers } from '../../../../electron/engine/platforms/server/read/plan-layers.ts';
import { checkSum } from '../../../../electron/engine/platforms/server/read/read-disks.ts';
import { cacheAround, partOfTagged } from '../../../../electron/engine/platforms/server/read/read-server.ts';
import { selectMounts, selectSwapFiles } from '../../../../electron/engine/platforms/server/read/server-setup.ts';
import { isLongRun } from '../../../support/property-seed.ts';

const LARGE = 2_000_000_000;
const packages = new PackageFiles({
  status: 'Package: tool\nStatus: install ok installed\nVersion: 1\n',
  diversions: '/bin/wrapped\n/bin/wrapped.real\n:\n',
  lists: [
    '==> ./tool.list <==\n/bin/tool\n/bin/edited\n/bin/link\n/bin/wrapped\n/usr/share/tool\n',
    '==> ./tool.md5sums <==\n/bin/tool\n/bin/edited\n/bin/wrapped\n',
  ].join('\n'),
  changed: '??5??????   /bin/edited\n',
  merged: ['/bin'],
});

function classify(sizes: Record<string, number>, rules: Partial<DiskRules> = {}) {
  const classes = new DiskClasses({
    packages,
    apart: [],
    otherFiles: new Set(),
    data: [],
    include: [],
    excludedFiles: [],
    usedCaches: [],
    ...rules,
  });
  for (const path of new Set(Object.keys(sizes).flatMap((file) => [...ancestorsOf(file), file]))) {
    const size = sizes[path] ?? 0;
    classes.add({ path, type: path in sizes ? 'f' : 'd', stamp: '755:0:0:1', size, diskBytes: size, modified: 1 });
  }
  const plan = planLayers(classes, new Set());
  const stored = (wanted: string): string[] =>
    plan.layers.flatMap(({ kind, files }) => (kind === wanted ? files : [])).map(({ path }) => path);
  const data = plan.parts.flatMap((part) => (part.class === 'data' ? part.path : []));
  return { ...plan, data, clear: stored('package'), sealed: stored('files') };
}

describe('the files of a server', () => {
  it('are each counted once, and are stored, named, or in a documented class', async () => {
    const start = fc.constantFrom(
      '',
      '/etc',
      '/home/a',
      '/opt',
      '/root',
      '/srv/app',
      '/usr',
      '/usr/share/tool',
      '/var',
      '/var/lib',
    );
    const names = fc.array(
      fc.constantFrom('a', 'b c', 'd\ne', '.ssh', '.cache', 'cache', 'lib', 'log', 'tmp', 'boot'),
      { maxLength: 3 },
    );
    const file = fc
      .tuple(start, names, fc.nat(2))
      .map(([top, rest, index]) => [top, ...rest, `file${index}`].join('/'));
    const matchUnrestored = pathMatcher([...NOT_NEEDED, ...OWN_PATHS]);
    const accountsForAll = fc.property(fc.dictionary(file, fc.constantFrom(0, 9, 20_000_000, LARGE)), (sizes) => {
      const { parts, data, gaps, sealed, clear } = classify(sizes, { apart: ['/srv/app/a/uploads'] });
      const isNamed = (path: string): boolean =>
        data.some((folder) => path.startsWith(`${folder}/`)) ||
        gaps.some(({ exclusion = '' }) => `files:${path}`.startsWith(exclusion));
      const paths = Object.keys(sizes);
      expect(paths.filter((path) => !sealed.includes(path) && !isNamed(path) && matchUnrestored(path) === '')).toEqual(
        [],
      );
      expect(paths.filter((path) => clear.includes(path))).toEqual([]);
      expect(parts.reduce((sum, { files }) => sum + (files ?? 0), 0)).toBe(paths.length);
      expect(parts.reduce((sum, { bytes }) => sum + bytes, 0)).toBe(
        Object.values<number>(sizes).reduce((a, b) => a + b, 0),
      );
    });
    await fc.assert(accountsForAll, { numRuns: isLongRun ? 20_000 : 500 });
  });

  it('are only in clear if their package has verified them', () => {
    const names = ['tool', 'edited', 'link', 'wrapped', 'wrapped.real'];
    const { clear } = classify(Object.fromEntries(names.map((name) => [`/usr/bin/${name}`, 1])));
    expect(clear).toEqual(['/usr/bin/tool', '/usr/bin/wrapped.real']);
  });

  it("never form a data folder around another system's, and keep SSH keys in the snapshot", () => {
    const sizes = { '/home/a/films/one': LARGE, '/home/a/app/notes': 1, '/home/b/.ssh/id': 1, '/home/b/disk': LARGE };
    expect(classify(sizes)).toMatchObject({ data: ['/home'], sealed: ['/home/b/.ssh/id'] });
    expect(classify(sizes, { apart: ['/home/a/app/uploads'] }).data).toEqual(['/home/a/films', '/home/b']);
  });

  it('can be taken from a cache folder, or left out', () => {
    const sizes = { '/var/cache/zones/one': 1, '/var/cache/other/two': 1, '/srv/a/old.iso': LARGE, '/srv/a/note': 1 };
    const rules = { include: ['/var/cache/zones'], excludedFiles: ['/srv/a/old.iso'] };
    expect(classify(sizes, rules)).toMatchObject({ data: [], sealed: ['/srv/a/note', '/var/cache/zones/one'] });
  });

  it('must add up to what the disks report', () => {
    const { parts } = classify({ '/srv/a/b': LARGE });
    expect(checkSum({ parts, used_bytes: LARGE * 1.1 })).toEqual([]);
    expect(checkSum({ parts, used_bytes: LARGE * 2 })).toMatchObject([{ severity: 'unknown' }]);
  });
});

describe('the mounts of a server', () => {
  it('are listed once if they are local, and named otherwise', () => {
    const layout = parseLayout(String.raw`mount 1 0 8:1 / / rw - ext4 /dev/sda1 rw
mount 2 1 8:2 /web /var/www rw shared:1 - xfs /dev/sdb rw
mount 3 1 8:2 / /data rw - xfs /dev/sdb rw
mount 4 1 0:9 / /mnt/our\040nas rw - nfs4 nas:/share rw
mount 5 1 0:8 / /var/lib/docker/overlay2/a/merged rw - overlay overlay rw
used 100 /
used 20 /data
used 20 /var/www`);
    expect(layout.unlisted).toEqual(['/dev', '/proc', '/run', '/sys', '/mnt/our nas', '/var/www']);
    expect(layout).toMatchObject({ usedBytes: 120, networkMounts: [{ path: '/mnt/our nas', source: 'nas:/share' }] });
  });

  it('come back unless they name a disk, and cannot keep the server from booting', () => {
    const fstab =
      'UUID=1 / ext4 rw 0 1\n/dev/sdb /data xfs rw\n/swap none swap sw\n# a /b c\n/data/web\t/var/www none bind\n';
    expect(selectMounts(fstab)).toEqual(['/data/web /var/www none bind,nofail 0 0']);
  });
});

it('stores the part of a cache that something runs from, without dividing the data folder', () => {
  const used = ['/home/a/.cache/tool/envs/one/bin/python', '/var/cache/dns', '/usr/bin/tool'];
  const needed = ['/home/a/.cache/tool/envs/one/lib/module', '/var/cache/dns/key'];
  const all = [...needed, '/home/a/.cache/tool/downloads/wheel', '/home/a/notes', '/var/cache/web/page'];
  const usedCaches = used.flatMap((path) => cacheAround(path) ?? []);
  const sizes = Object.fromEntries(all.map((path) => [path, 1]));
  expect(classify(sizes, { usedCaches, data: ['/home'] })).toMatchObject({ sealed: needed, data: ['/home'] });
  const large = classify({ '/home/a/.cache/tool/envs/one/lib/model': LARGE }, { usedCaches, data: ['/home'] });
  expect(large).toMatchObject({ data: ['/home'], gaps: [{ severity: 'unknown' }] });
});

it('stores the environment in a tagged folder, and only the program of a build folder', () => {
  const usedCaches = [
    partOfTagged('/opt/bills/.venv', '/opt/bills/.venv/bin/python'),
    partOfTagged('/opt/bills/target', '/opt/bills/target/release/sum'),
  ];
  const needed = ['/opt/bills/.venv/lib/module', '/opt/bills/target/release/sum'];
  const sizes = Object.fromEntries(
    [...needed, '/opt/bills/target/debug/sum', '/opt/bills/sent'].map((path) => [path, 1]),
  );
  expect(classify(sizes, { usedCaches, data: ['/opt/bills'] })).toMatchObject({ sealed: needed, data: ['/opt/bills'] });
});

it("finds fstab's swap files, but not its swap partitions", () => {
  const fstab = '/dev/vda2 none swap sw\nUUID=1 none swap sw\n#/old none swap sw\n /swap.img\tnone\tswap\tsw\n';
  expect(selectSwapFiles(fstab)).toEqual(['/swap.img']);
});
